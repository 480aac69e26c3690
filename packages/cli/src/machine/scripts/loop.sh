#!/bin/sh
# The command that ssh and sudo start. It runs each line of its input, and then prints the mark, which is $0.
# A login shell such as fish or csh sees it first, so it is one line without single quotes, backslashes or "!".
exec 2>&1; while echo; echo "$0"; read -r line; do script=$(echo "$line" | base64 -d); eval "$script"; done
