/**
 * Recognizes the stack traces of Java, Python, Node.js, .NET, Go and PHP, the entries of a slow log, and with `joinsText`
 * the untimed lines after a timestamped one. A line with a level starts a record, because a record has only one level.
 *
 * Whether a line continues a record never depends on earlier records. So a shipper that resumes at the start of any
 * record cuts the file as if it had never stopped.
 */
import { isRequest, levelRank, WARN_RANK } from './line-levels.ts';

/** Which part of a log message or stack trace a record's latest line is in. This decides which lines may follow. */
type Phase =
  | 'closed'
  | 'heading'
  | 'text'
  | 'exception'
  | 'frames'
  | 'traceback'
  | 'raised'
  | 'chained'
  | 'location'
  | 'source'
  | 'goroutines'
  | 'slow-time'
  | 'slow-user'
  | 'slow-statement';

export type PlainKind = 'json' | 'timed' | 'untimed';

export interface TraceState {
  /** The start of the record's first line. */
  readonly first: string;
  readonly phase: Phase;
  /** Whether the record's latest line is empty. */
  readonly endsInGap?: boolean;
  /** Whether the record has reported an error since its latest stack frame, so that more of a message may follow. */
  readonly isInMessage?: boolean;
}

/** How many characters at the start of a line are examined. This bounds the work of the regular expressions. */
const EXAMINED_LENGTH = 300;
/** The most lines of an exception's message that wait for their confirmation. */
const MESSAGE_LINES_MAX = 1000;
/** The same after a Python traceback without a header. */
const BARE_MESSAGE_LINES_MAX = 20;

/** Matches a line up to the first digit of its seconds. Some loggers do not pad their times: `0:59:7`. */
const STAMPED = /^.{0,60}?\d:(?:\d\d:\d|(?<![:/.\da-z]\d\d:|[:/.a-z]\d:)\d:\d)/;
const ENTRY =
  /^ {0,4}\[?(?:(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|CRITICAL)\b|[\d/.-]{6,10}[T ]\d\d?:\d\d)/;
/** Matches a line of koa-logger, which indents all of them. */
const KOA_ENTRY = /^ +(?:<--|-->|xxx|-x-) [A-Z]+ /;
/** Matches a log line that has no time of day near its start, but has a level, a Unix time, or an HTTP request. */
const OTHER_ENTRY =
  /^\[?(?:debug|info|warn|warning|error|fatal)[\]:]|(?:^| )(?:level|lvl|ts|time)=|^\[?1\d{9}|^<\d+>|\b(?:GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS) +\/\S* .{0,20}?\b[1-5]\d\d\b|\bCompleted \d{3} /;
const ROUTINE = /^.{0,80}?\b(?:info|debug|trace|notice)\b| HTTP\/[\d.]+" [1-4]\d\d /i;
/** Matches the usual start of a warning or an error, which saves a call of the reader for most stack traces. */
const PLAIN_ALARM = /^[\d /.:,TZ+[\]-]*(?:WARN|WARNING|ERROR|FATAL|CRITICAL)\b/;
const ALARMING = /error|fatal|panic|fail|exception|severe|crit/i;

const FRAME =
  /^\s+at \S|^#\d+ +(?:\/|[A-Za-z]:\\|phar:|\{main\}|\[internal|\S+\()|^(?:\[[^\]]+\] )?PHP +\d+\. /;
const CAUSE =
  /^(?:Caused by|Wrapped by|Suppressed):|^Next [\w\\]+(?:Exception|Error)\b|^Next (?:Exception|Error):|^\[previous exception\]/;
const FRAMES_TITLE = /^(?:(?:\[[^\]]+\] )?PHP )?Stack trace:\s*$|^\[stacktrace\]/;
const FRAMES_END =
  /^["}\]][\s"{}[\]),]*$|^--- End of |^\.\.\. \d+ (?:more|common)|^Node\.js v\d|^Emitted 'error' event/;
const JAVA_EXCEPTION =
  /^(?:[a-z]\w*\.)+[\w$]*(?:Exception|Error|Throwable|Failure|Fault)[\w$]*(?::|$)|^(?:(?:[a-z]\w*\.){2,}|[\w.]+\$)[A-Z][\w$]*(?::|$)/;
/** Matches the first line of a java.util.logging entry, which has the time. The level and message are on the next. */
const JAVA_HEADING =
  /^(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) \d\d, \d{4} [\d:]+\W(?:[AP]M|[ap]m|[ap]\.m\.) (?:[\w$]+\.[\w.$]+ \S+|[a-z][\w.$]*)$/;
const JAVA_LEVEL = /^[A-Z]+: /;
const EXCEPTION = /^(?:Uncaught |\[)?[\w\\.$]*(?:Error|Exception)(?: \[\w+\]| \(\w+\))?(?::|$)/;
/** Matches an exception behind other words, as `console.error('Failed:', error)` prints it. */
const LABELLED_EXCEPTION = / (?:[A-Z]\w*)?(?:Error|Exception)(?: \[\w+\])?: /;
/** Matches an exception as Koa prints it, after an empty line. */
const KOA_EXCEPTION = /^ {2}(?:[A-Z]\w*)?(?:Error|Exception)(?: \[\w+\])?(?::|$)/;
/** Matches a line that names an exception, whose message may have further lines. */
const NAMES_EXCEPTION = /(?:Error|Exception)(?: \[\w+\])?(?::|$)|^\s*(?:Caused by|Suppressed|\[cause\]):/;
/** Matches what follows the message of an exception, apart from a frame. */
const AFTER_MESSAGE = /^\s+\.\.\. \d+ (?:more|common)|^Caused by:/;
/** Matches a start that is typical of a header, given that a time follows. */
const HEADER_START = /^[[<(]?(?:\d|[A-Z][a-z]{2},? +\S*\d|[A-Z]\d{4} )/;
const TRACEBACK = /^Traceback \(most recent call last\):/;
/** The end of a line after which Python's frames follow, also in the message of another language's exception. */
const ANNOUNCED_TRACEBACK = '(most recent call last):';
/** Matches the start of Python's report of an exception group or a syntax error. */
const INDENTED_TRACEBACK = /^ {2}(?:\+ Exception Group Traceback |File ".+", line \d+$)/;
/** Matches the line that Python prints before the traceback of a thread, a child process or a finalizer. */
const TRACEBACK_TITLE = /^Exception in thread [^"].*:$|^Exception ignored |^Process \S+-[\d:]+:$/;
const CHAIN = /^(?:During handling of the above exception|The above exception was the direct cause)/;
const RAISED = /^[A-Za-z_][\w.<>]*(?::|$)/;
/** Matches the `file:line` that Node.js prints first for an uncaught error, before the source line. */
const LOCATION = /^(?:node:[\w/]+|(?:file:|\/|[A-Z]:\\)\S*\.[cm]?[jt]s|\[eval\]):\d+$/;
const PANIC = /^(?:panic|fatal error): /;
const GOROUTINE = /^goroutine \d+ (?:gp=.* )?\[|^runtime stack:|^\[signal SIG/;
const GO_CALL = /^[\w./%~-]+\.\S+\(|^panic\(|^created by |^exit status \d|^\.\.\..*frames elided/;
/** Matches a line of a trace that has no fixed form: one that names an exception, or a function as Go's zap prints it. */
const TRACE_TEXT = /(?:Error|Exception)(?: ?[([][^)\]]*[)\]])?:|^[\w./%~-]+\.[\w.(*)[\]]+$/;
const INDENTED = /^(?:\s|$)/;
/**
 * Matches a line that is a part of another even if it reads like a level: one that is indented further than a level is
 * ever padded, a stack frame, or a property of a printed object, such as `  error: 'timeout'`.
 */
const NESTED = /^(?:\t| {5}|\s*$| +at | {2,}[A-Za-z][a-z]+: )/;
/** Matches the names of exceptions that are also names of levels. */
const LEVEL_EXCEPTION = /^(?:Error|Warning): /;
const JSON_OBJECT = /^\{\s*"/;

/** The header lines of an entry in the slow log of MySQL or MariaDB, in order. An entry may start at any of them. */
const SLOW_HEADERS: readonly { line: RegExp; phase: Phase }[] = [
  { line: /^# Time: \d/, phase: 'slow-time' },
  { line: /^# User@Host: /, phase: 'slow-user' },
  { line: /^# Query_time: /, phase: 'slow-statement' },
];
/** Matches the line that the server writes to its slow log when it opens the file. */
const SLOW_BANNER = /, Version: .* started with:$/;

/** Matches the starts that no line of a stack trace has: JSON, a number, or a word that is not among those of traces. */
const PLAIN_START =
  /^(?:\{\\?"|(?!\[[^\]]*\] PHP )[[<]?\d[\d.:/,>-]|(?!Caused|Wrapped|Suppressed|Next|During|The |goroutine|runtime|Traceback|Process|Stack|Un[hc]|panic|fatal|PHP|\w*(?:Error|Exception)|\w+ \d\d, )(?:\[[A-Z]|[A-Za-z])[A-Za-z]*(?:[=\]]|:? ))/;

/**
 * Classifies most lines of most logs much faster than the full rules do. After a plain line, a `timed` or `json` one
 * certainly starts a record, and so does an `untimed` one, if it follows another such.
 */
export function plainKindOf(text: string): PlainKind | undefined {
  if (!PLAIN_START.test(text)) return undefined;
  if (text[0] === '{') return 'json';
  if (/Error|Exception/.test(text)) return undefined;
  return STAMPED.test(text) ? 'timed' : 'untimed';
}

/** The state of a record that starts with this line. */
export function startRecord(line: string): TraceState {
  const first = startOf(line);
  // An empty line or a complete JSON object takes no further lines, which would make the JSON invalid.
  if (first.trim() === '' || (first.startsWith('{') && line.trimEnd().endsWith('}')))
    return { first, phase: 'closed' };
  const header = slowHeader(first);
  if (header !== undefined) return { first, phase: header.phase };
  if (JAVA_HEADING.test(first)) return { first, phase: 'heading' };
  if (line.endsWith(ANNOUNCED_TRACEBACK) || INDENTED_TRACEBACK.test(first))
    return { first, phase: 'traceback' };
  const phase = openedBy(first)?.phase ?? nextPhase({ first, phase: 'text' }, first, first) ?? 'text';
  const isInMessage =
    phase === 'exception' || NAMES_EXCEPTION.test(first) || PLAIN_ALARM.test(first) || isAlarming(first);
  return { first, phase, isInMessage };
}

/** Returns a record's state after adding this line, or undefined if the line starts the next record. */
export function continueRecord(state: TraceState, line: string, joinsText: boolean): TraceState | undefined {
  const start = startOf(line);
  const phase = nextPhase(state, start, line, joinsText);
  if (phase === undefined || (mayHaveOwnLevel(state, start) && !mayJoinByLevel(state, line)))
    return undefined;
  const isAnnounced = line.endsWith(ANNOUNCED_TRACEBACK) && !isSlowEntry(phase) && !/^ *\+ /.test(start);
  const startsMessage =
    phase !== state.phase &&
    (phase === 'exception' || state.phase === 'heading' || (phase === 'raised' && start.includes(':')));
  const isInMessage =
    startsMessage || NAMES_EXCEPTION.test(start) || (state.isInMessage && state.phase !== 'traceback');
  return {
    first: state.first,
    phase: isAnnounced ? 'traceback' : phase,
    endsInGap: start === '',
    isInMessage: isInMessage === true && !CERTAIN_FRAME.test(start),
  };
}

/**
 * Judges a line after the start of an exception's message, where no rule of `continueRecord` applies.
 *
 *   doubtful    The line may be a part of the message, or a record of its own.
 *   confirms    The doubtful lines before this one are parts of the message.
 *   refutes     They are not.
 *
 * In most languages, frames follow the message and confirm it. In Python it comes last, and so it lasts until the next
 * entry. `whole` is undefined at the end of the input, and `doubtful` is the number of lines that already wait.
 */
export function judgeMessageLine(
  { first, phase, isInMessage }: TraceState,
  whole: string | undefined,
  doubtful: number,
): 'doubtful' | 'confirms' | 'refutes' {
  if (!isInMessage || phase === 'traceback') return 'refutes';
  const isLast = phase === 'raised';
  const ending = isLast ? 'confirms' : 'refutes';
  if (whole === undefined) return ending;
  const line = startOf(whole);
  if (FRAME.test(line) || AFTER_MESSAGE.test(line)) return 'confirms';
  if (CHAIN.test(line) || isEntry(first, line, whole)) return ending;
  // A log without headers has a program's plain output between its tracebacks.
  const isBare = isLast && !STAMPED.test(first) && (TRACEBACK.test(first) || levelRank(first) === 0);
  if (!INDENTED.test(line) && (LABELLED_EXCEPTION.test(line) || openedBy(line)))
    return isBare ? 'refutes' : ending;
  if (isLast && (JSON_OBJECT.test(line) || (STAMPED.test(line) && !STAMPED.test(first)))) return ending;
  return doubtful < (isBare ? BARE_MESSAGE_LINES_MAX : MESSAGE_LINES_MAX) ? 'doubtful' : 'refutes';
}

/** Whether a line has the header or the level of a log entry. A time in the middle of a sentence is no header. */
function isEntry(first: string, line: string, whole: string): boolean {
  if (ENTRY.test(line) || KOA_ENTRY.test(line)) return true;
  if (NESTED.test(line)) return false;
  const stamp = STAMPED.exec(line)?.[0];
  if (stamp !== undefined && (HEADER_START.test(line) || stamp.length === STAMPED.exec(first)?.[0].length))
    return true;
  if (OTHER_ENTRY.test(line) || isRequest(whole)) return true;
  const rank = levelRank(whole);
  // A sentence of the message may start with the name of a level.
  return rank > 0 && !(/^(?:Error|Warning) [a-z]/.test(line) && rank <= levelRank(first));
}

/** Whether an incomplete line, of which this is the start, may yet continue a record. */
export function mayContinue(state: TraceState, start: string, joinsText: boolean): boolean {
  if (continueRecord(state, start, joinsText) !== undefined) return true;
  const isOpen =
    state.isInMessage || (state.phase === 'text' ? isAlarming(state.first) : state.phase !== 'closed');
  return isOpen && (INDENTED.test(start) || !isEntry(state.first, startOf(start), start));
}

/** Whether a line could be an event with a level, rather than a part that the record's syntax calls for. */
function mayHaveOwnLevel({ phase }: TraceState, line: string): boolean {
  if (NESTED.test(line) || (phase === 'heading' && JAVA_LEVEL.test(line))) return false;
  if (phase === 'traceback' || phase === 'location' || phase === 'source')
    return !line.startsWith('  ') && !LEVEL_EXCEPTION.test(line);
  return !(isSlowEntry(phase) && /^(?:# |SET timestamp=| +\w+=)/.test(line));
}

/**
 * Whether a line's level allows it to continue a record. It does if there is none, or if the line is an exception, such
 * as `Error: timeout`, and the record's level is at least as high.
 */
function mayJoinByLevel({ first }: TraceState, line: string): boolean {
  const rank = levelRank(line);
  return rank === 0 || (EXCEPTION.test(startOf(line)) && levelRank(first) >= rank);
}

function slowHeader(line: string): (typeof SLOW_HEADERS)[number] | undefined {
  return line.startsWith('# ') ? SLOW_HEADERS.find((header) => header.line.test(line)) : undefined;
}

function isSlowEntry(phase: Phase): boolean {
  return phase.startsWith('slow-');
}

function startOf(line: string): string {
  return line
    .slice(0, EXAMINED_LENGTH)
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/[\u00a0\u2007\u202f]/g, ' ');
}

/** `line` is the start of `whole`, without colours. */
function nextPhase(state: TraceState, line: string, whole: string, joinsText = false): Phase | undefined {
  const { first, phase } = state;
  if (phase === 'traceback' && line.startsWith('  ')) return phase;
  if (phase === 'heading' && JAVA_LEVEL.test(line)) return 'text';
  if (phase === 'closed' || ENTRY.test(line) || KOA_ENTRY.test(line)) return undefined;
  const header = slowHeader(line);
  if (header !== undefined) {
    const isLater = SLOW_HEADERS.slice(0, SLOW_HEADERS.indexOf(header)).some((one) => one.phase === phase);
    return isLater ? header.phase : undefined;
  }
  if (isSlowEntry(phase)) return SLOW_BANNER.test(line) ? undefined : phase;
  if (phase === 'location') return 'source';
  if (phase === 'traceback' && RAISED.test(line)) return 'raised';
  if (phase === 'goroutines' && GO_CALL.test(line)) return phase;
  if (phase === 'frames' && FRAMES_END.test(line)) return phase;
  if (FRAME.test(line) || FRAMES_TITLE.test(line)) return 'frames';
  // Next.js indents its requests by one space.
  if (INDENTED.test(line))
    return (/^ \S/.test(line) && isRequest(whole)) || isIndentedCrash(state, line) || isPadded(state, line)
      ? undefined
      : phase;
  if (line === '}' && first.endsWith('{')) return first === '{' ? 'closed' : phase;
  if (CAUSE.test(line)) return 'exception';
  if (CHAIN.test(line)) return 'chained';
  if (GOROUTINE.test(line)) return 'goroutines';
  if (phase === 'source') return line.startsWith('^') ? phase : 'exception';
  // An exception that has no frames yet can wrap the traceback of a script.
  if (phase === 'exception' && TRACEBACK.test(line)) return 'traceback';
  const opened = openedBy(line);
  if (opened !== undefined)
    return phase === 'chained' || (phase === 'text' && opened.follows(first)) ? opened.phase : undefined;
  // The further lines of a message differ from log lines in having no time.
  const isFurther = STAMPED.test(first) && !STAMPED.test(line) && !JSON_OBJECT.test(line);
  if (isFurther && (phase === 'exception' || phase === 'raised')) return phase;
  const mayJoin = isFurther && (joinsText || (TRACE_TEXT.test(line) && !isRoutine(first)));
  if (mayJoin && !(OTHER_ENTRY.test(line) || isRequest(whole)))
    return phase === 'text' && LABELLED_EXCEPTION.test(line) && isRoutine(first) ? undefined : phase;
  return phase === 'exception' && /^Require stack:|^[-+] /.test(line) ? phase : undefined;
}

/** Whether a line is indented only as the log's entries are: as far as the first line, or to align their times. */
function isPadded({ first, phase }: TraceState, line: string): boolean {
  const indent = line.search(/\S/);
  if (phase !== 'text' || indent === -1) return false;
  return (
    indent === first.search(/\S/) ||
    STAMPED.exec(line)?.[0].length === (STAMPED.exec(first)?.[0].length ?? -1)
  );
}

/** Whether an indented line begins the report of an error that the record did not announce. */
function isIndentedCrash({ first, phase, endsInGap }: TraceState, line: string): boolean {
  if (KOA_EXCEPTION.test(line))
    return endsInGap ? phase === 'frames' || (phase === 'text' && !isAlarming(first)) : KOA_ENTRY.test(first);
  return phase === 'text' && INDENTED_TRACEBACK.test(line) && isRoutine(first);
}

/** Whether a line reports normal work. Its level decides, and its words only if it has none. */
function isRoutine(line: string): boolean {
  if (PLAIN_ALARM.test(line)) return false;
  const rank = levelRank(line);
  if (rank > 0) return rank < WARN_RANK;
  return KOA_ENTRY.test(line) || (ROUTINE.test(line) && !ALARMING.test(line));
}

function isAlarming(line: string): boolean {
  return ALARMING.test(line) && !isRoutine(line);
}

/**
 * Patterns for the first line of a stack trace. Given the current record's first line, `follows` says whether the trace
 * continues that record: a crash does not belong to whatever was logged before it.
 */
const OPENINGS: readonly { line: RegExp; phase: Phase; follows: (first: string) => boolean }[] = [
  { line: TRACEBACK, phase: 'traceback', follows: (first) => !isRoutine(first) },
  { line: TRACEBACK_TITLE, phase: 'text', follows: () => false },
  // Loggers print these two at any level, and a crash starts differently.
  { line: /^Stack \(most recent call last\):/, phase: 'traceback', follows: () => true },
  { line: JAVA_EXCEPTION, phase: 'exception', follows: () => true },
  { line: EXCEPTION, phase: 'exception', follows: (first) => !isRoutine(first) },
  { line: /^Exception in thread "|^Unhandled exception\. /, phase: 'exception', follows: isAlarming },
  { line: LOCATION, phase: 'location', follows: isAlarming },
  { line: PANIC, phase: 'goroutines', follows: isAlarming },
];

function openedBy(text: string): (typeof OPENINGS)[number] | undefined {
  return OPENINGS.find(({ line }) => line.test(text));
}

const CERTAIN_FRAME =
  /^\s+at \S.*(?:\)|:\d+)|^\s+File ".+", line \d|^\t\S+\.go:\d|^#\d+ (?:\S+\(\d+\): |\{main\})/;
const [TAB, SPACE, HASH] = [9, 32, 35];

export const MULTILINE_HINT =
  'the input has stack traces, whose lines become separate records without a time or level; to keep each with its error, use --multiline auto';

/** Whether a line is certainly a stack frame. For speed, most lines are ruled out by their first byte. */
export function isStackFrame(line: Uint8Array): boolean {
  const byte = line[0];
  return (
    (byte === TAB || byte === SPACE || byte === HASH) &&
    CERTAIN_FRAME.test(Buffer.from(line.subarray(0, EXAMINED_LENGTH)).toString())
  );
}
