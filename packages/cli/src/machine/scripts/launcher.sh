#!/bin/sh
# Runs as steppe and as steppe-worker, whose options are those of `steppe agent`.
case "${0##*/} $1" in 'steppe-worker -version') ;; 'steppe-worker -'*) set -- agent "$@" ;; esac
exec @VERSION@/node/bin/node @VERSION@/steppe/main.mjs "$@"
