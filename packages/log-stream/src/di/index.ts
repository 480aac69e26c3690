export { logStreamModule } from './module.js';
export {
  BoundSinks,
  DefaultLogExporter,
  DefaultLogHub,
  DefaultLogStream,
  JournalSource,
  LogExporter,
  LogFileSource,
  LogHub,
  LogHubOptions,
  LogSink,
  LogSource,
  LogSourceOptions,
  LogStream,
  LogStreamOptions,
  RecordSink,
} from './tokens.js';
