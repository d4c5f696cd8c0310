//! The headers of text lines, in the notation of layout.rs. The first that matches counts.

use std::sync::LazyLock;

use super::header::Reader;
use super::layout::{Step, compile};
use super::traits::{Traits, may_continue_with, may_start_with, needed_by, of_line};

/// What follows a header.
#[derive(Clone, Copy)]
pub enum Body {
    Message,
    /// Another program's line.
    Line,
    /// Either a message or another program's line. Read as a line if the header's time has a zone.
    Unknown,
    /// More fields. The whole line is the message.
    Extras,
    /// A message that consists of the layout's fields, and maybe more.
    Fields,
    /// A message that ends in `, key: value` pairs.
    Context,
    /// A message in a CSV cell, and more cells.
    Cell,
    /// The remaining comment lines of a MySQL slow log entry, followed by the statement.
    SlowQuery,
}

const ACCESS: &str = r#"[{time}] "({method:capitals} {origin}({path})(?({query}))( {protocol:protocol})){:text}" {status:code} {bytes:size}( "{referer:text}" "{user_agent:text}")( {:int} {duration_ms:seconds} [)( {:int} "{:text}" {} {duration_ms:duration})( (- ){duration_ms:duration} )"#;
/// Layout fragment for the target of an HTTP request: a path or a whole URL.
pub const TARGET: &str = "{origin}{path:path}(?({query}))";
/// Layout fragment for a quoted HTTP request line. Most of it is optional, because a proxy also logs requests
/// that it could not parse, and may truncate long ones.
const REQUEST: &str = r#""({method:capitals} {origin}({path})(?({query}))( {protocol:protocol})){:text}(")"#;
const ELB: &str = "{elb} {client:endpoint} {upstream} {:seconds} {duration_ms:seconds} {:seconds} {status} {upstream_status} {:int} {bytes:int} ";
const AGENT: &str = r#"( "{user_agent:text}")"#;
const HAPROXY: &str = "{client:endpoint} [{time}] {frontend} {backend}/{server} {}/{}/";
const FLOW: &str = " {srcaddr} {dstaddr} {srcport} {dstport} {protocol} {packets} {bytes} {epoch} {:int} {action} {log_status:capitals} ";
/// Layout fragment for the optional thread and logger names between a level and the message.
const ORIGIN: &str = "{gap}([{thread:thread}]{gap})({logger:source}{gap})";

const TABLE: &[(&str, &[&str], Body)] = &[
    // Kubernetes
    ("cri", &["{time} {stream:stream} {:capitals} "], Body::Line),
    ("kubectl", &["[pod/{pod}/{container}] "], Body::Line),
    // Istio adds three details after the flags.
    (
        "envoy",
        &[
            "[{time}] {message}",
            REQUEST,
            r#" {status:int} {response_flags:label} ({details:label} ({}} ){:label} "{:text}" )("{:text}" )("{:text}" ){:int} {bytes:int} {duration_ms:ms} {}"#,
            r#"( "{client:text}" "{user_agent:text}" "{request_id:text}" "{host:text}" "{upstream:text}")"#,
        ],
        Body::Fields,
    ),
    // Common and combined access logs, also after Python's header or a virtual host
    ("access", &["{LEVEL}:({logger:logger}:){client} {} {user:user} ", ACCESS], Body::Extras),
    ("access", &["werkzeug:({LEVEL}:){client} {} {user:user} ", ACCESS], Body::Extras),
    ("access", &["{client} {} {user:user} ", ACCESS], Body::Extras),
    ("access", &["{client}, ({}, )({}, ){} {} {user:user} ", ACCESS], Body::Extras),
    ("access", &[ACCESS], Body::Extras),
    ("access", &["{host:host} {client} {} {user:user} ", ACCESS], Body::Extras),
    // Load balancers and proxies
    ("aws-alb", &["{type:label} {time} ", ELB, REQUEST, AGENT], Body::Extras),
    ("aws-elb", &["{time} {message}", ELB, REQUEST, AGENT], Body::Fields),
    (
        "aws-nlb",
        &["tls {} {time} {elb} {} {client:endpoint} {upstream} {duration_ms:ms} {} {:int} {bytes:int} "],
        Body::Extras,
    ),
    (
        "aws-s3",
        &[
            "{:label} {bucket} [{time}] {client} {user} {request_id} {operation} {key} ",
            REQUEST,
            " {status:int} {error_code} {bytes:size} {} {duration_ms:ms} ",
        ],
        Body::Extras,
    ),
    ("aws-vpc-flow", &["{:int} {account_id} {interface_id:label}", FLOW], Body::Extras),
    (
        "haproxy",
        &[
            HAPROXY,
            r"{}/{}/(+){duration_ms:ms} {status} (+){bytes:int} {} {} {termination_state} {} {} (\{{:text}} )(\{{:text}} )(",
            REQUEST,
            ")",
        ],
        Body::Extras,
    ),
    ("haproxy", &[HAPROXY, "(+){duration_ms:ms} (+){bytes:int} {termination_state} "], Body::Extras),
    (
        "squid",
        &[
            "{epoch} {duration_ms:ms} {client:address} {result}/{status:int} {bytes:int} {method} (",
            TARGET,
            ")",
        ],
        Body::Extras,
    ),
    ("php-fpm-access", &["{client:address} - {user:user} {time} ", REQUEST, " {status:int} "], Body::Extras),
    ("php-fpm-access", &["{client:address} - {time} ", REQUEST, " {status:int} "], Body::Extras),
    ("rails", &["{message}Started {:method} {} for {} at {time}"], Body::Message),
    ("gin", &["[GIN] {time} | "], Body::Message),
    ("uwsgi", &[r"[pid: {pid:int}|{:text}] {client} \({user:text}\) \{{:text}} [{time}] "], Body::Message),
    // Prefixes of platforms and process managers
    ("heroku", &["{time} app[{process:label}]: {message}({later_level})"], Body::Line),
    ("heroku", &["{time} heroku[{process}]: {message}({later_level})"], Body::Line),
    ("heroku", &["{:int} <{:int}>1 {time} host {app} {process} - "], Body::Line),
    ("pm2", &["{process_id:int}|{process}( )| "], Body::Line),
    // Syslog: RFC 5424, then RFC 3164 and the files that daemons write
    (
        "syslog",
        &["<{priority:priority}>1 ({time})(-) {hostname} {app} {pid} {msgid} {structured} "],
        Body::Line,
    ),
    ("syslog", &["(<{priority:priority}>){time} {hostname:host} {app}[{pid:int}]: "], Body::Line),
    ("syslog", &["(<{priority:priority}>){syslog_time} {hostname:host} {app}: "], Body::Line),
    ("syslog", &["{syslog_time} ({hostname:host} {}.{level} )({}.{level} ){app}[{pid:int}]: "], Body::Line),
    ("syslog", &["<{priority:priority}>({time} ({hostname:host} ))({app}([{pid:int}]): )"], Body::Line),
    // nginx errors
    ("nginx-error", &["{time} [{level}] {pid:int}#{tid:int}: (*{connection:int} )"], Body::Context),
    ("nginx-error", &["nginx: [{level}] "], Body::Message),
    // Apache errors
    (
        "apache-error",
        &["[{time}] [(({module}):){level}] [pid {pid:int}(:tid {tid:int})] ([client {client:text}] )"],
        Body::Message,
    ),
    ("apache-error", &["[{time}] [{level}] [client {client:text}] "], Body::Message),
    // klog and glog
    ("klog", &["{letter}{klog_time} {thread:int} {source}] "], Body::Message),
    ("cockroachdb", &["{letter}{klog_time} {thread:int} {source} "], Body::Message),
    // PostgreSQL, also with the prefix of Amazon RDS
    (
        "postgresql",
        &["{time} [{pid:int}(-{:int})](:) ([{:int}-{:int}] )({user}@{database} ){level}: "],
        Body::Message,
    ),
    (
        "postgresql",
        &[
            "{time} [{pid:int}]: ([{:int}-{:int}] )user=({user}),db=({database})(,app=({app}))(,client=({client}))(,{}) ({level}: )",
        ],
        Body::Message,
    ),
    (
        "postgresql",
        &[r"{time}:({client}(\({:int}\))):({user})@({database}):[{pid:int}]:({level}: )"],
        Body::Message,
    ),
    (
        "postgresql-csv",
        &[
            r#"{time},("{user:text}"),("{database:text}"),{pid:int},("{client:text}"),{session_id},{:int},"#,
            r#"("{command:text}"),{:text},({}),({}),{level},{sql_state},"#,
        ],
        Body::Cell,
    ),
    // Other databases
    (
        "mysql-slow",
        &["# Time: {time}( # User@Host: ({user})[{:text}] @ {:text}[({client})])"],
        Body::SlowQuery,
    ),
    ("mysql-slow", &["# User@Host: ({user})[{:text}] @ {:text}[({client})]"], Body::SlowQuery),
    ("mysql-slow", &["# Query_time: "], Body::SlowQuery),
    (
        "sql-server",
        &["{time} {message}{:host} {level}: {error:int}, Severity: {severity:int}, State: {state:int}."],
        Body::Message,
    ),
    ("mongodb-text", &["{time} {letter}({:int}) {component} [{context:text}] "], Body::Message),
    // Spring Boot
    (
        "spring-boot",
        &["{time} {level} {pid:int} --- ([{app:text}] [{thread:text}] )([{thread:text}] ){logger} : "],
        Body::Message,
    ),
    // Python, Ruby, Monolog, Redis and logrus
    ("python", &["{time} - {logger} - {level} - "], Body::Message),
    ("python", &["{LEVEL}:{logger}:"], Body::Message),
    ("ruby", &["{letter}, [{time} #{pid:int}] {level} -- ({logger}): "], Body::Message),
    ("monolog", &["[{time}] {logger}.{LEVEL}: "], Body::Message),
    ("redis", &["{pid:int}:{role:capitals} {time} {message}({redis_level} )"], Body::Message),
    ("logrus", &["{LEVEL}[({time})({:int})] "], Body::Message),
    // env_logger, Celery, NLog, NestJS, PHP and Telegraf
    ("env_logger", &["[{time} {LEVEL} {logger}] "], Body::Message),
    ("celery", &["[{time}: {LEVEL}/{thread}] "], Body::Message),
    ("nlog", &["{time}|{level}|{logger}|"], Body::Message),
    ("nestjs", &["[Nest] {pid:int} - {time} {LEVEL} ([{logger}] )"], Body::Message),
    ("php", &["[{time}( {})] PHP (Parse ){level}( error): "], Body::Message),
    ("telegraf", &["{time} {letter}! "], Body::Message),
    // A time and a level in either order, or one of them
    ("text", &["{time} [{thread:thread}] {LEVEL} ", ORIGIN], Body::Message),
    ("text", &["([){time}(]){gap}{later_level}", ORIGIN], Body::Message),
    ("text", &["([){level}( )(]){gap}([){time}(])", ORIGIN], Body::Message),
    ("text", &["{LEVEL} [{thread:text}] {time}", ORIGIN], Body::Message),
    ("text", &["{time} [{pid:int}] ({user}@{database} )"], Body::Message),
    ("text", &["([){time}(]){gap}"], Body::Unknown),
    // Docker Compose
    ("compose", &["{container:container} | "], Body::Line),
    ("text", &["[{level}( )]{gap}"], Body::Message),
    ("text", &["{level}: "], Body::Message),
    ("text", &["{LEVEL} {gap}"], Body::Message),
];

pub struct Layout {
    pub name: &'static str,
    pub steps: Vec<Step>,
    needs: Traits,
    pub body: Body,
}

pub static LAYOUTS: LazyLock<Vec<Layout>> = LazyLock::new(|| {
    let compiled = TABLE.iter().map(|&(name, parts, body)| (name, compile(&parts.concat()), body));
    compiled.map(|(name, steps, body)| Layout { name, needs: needed_by(&steps), steps, body }).collect()
});

/// A table from a byte value to the set of candidate layouts, with one bit for each entry of `LAYOUTS`.
type Index = LazyLock<[u128; 256]>;
const _: () = assert!(TABLE.len() <= u128::BITS as usize);

static BY_FIRST_BYTE: Index = LazyLock::new(|| index_by(may_start_with));
static BY_BYTE_AFTER_TIME: Index = LazyLock::new(|| index_by(may_continue_with));

fn index_by(admits: fn(&[Step], u8) -> bool) -> [u128; 256] {
    std::array::from_fn(|byte| {
        LAYOUTS.iter().rfold(0, |set, layout| set << 1 | u128::from(admits(&layout.steps, byte as u8)))
    })
}

/// Returns the first layout that matches the start of `line`. `reader` must be newly created for that line,
/// and afterwards holds the values of the header.
pub fn find(line: &[u8], reader: &mut Reader) -> Option<&'static Layout> {
    let first_of = |text: &[u8]| usize::from(text.trim_ascii_start().first().copied().unwrap_or_default());
    let (layouts, after_time) = (&LAYOUTS[..], reader.after_time());
    let traits = of_line(line, after_time.is_some());
    let mut candidates = BY_FIRST_BYTE[first_of(line)]
        & after_time.map_or(u128::MAX, |rest| BY_BYTE_AFTER_TIME[first_of(rest)]);
    loop {
        let layout = layouts.get(candidates.trailing_zeros() as usize)?;
        if layout.needs & !traits == 0 && reader.matches(&layout.steps) {
            return Some(layout);
        }
        candidates &= candidates - 1;
    }
}
