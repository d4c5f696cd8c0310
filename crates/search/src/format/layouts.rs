//! The headers of text lines, in the notation of layout.rs. The first that matches counts.

use std::sync::LazyLock;

use super::layout::{Step, compile, has_field};
use super::traits::{Traits, needed_by};

/// What follows a header.
#[derive(Clone, Copy)]
pub enum Body {
    Message,
    /// Another program's line.
    Line,
    /// Either of those.
    Unknown,
    /// More fields. The whole line is the message.
    Extras,
    /// A message that ends in `, key: value` pairs.
    Context,
}

const ACCESS: &str = r#"[{time}] "({method:capitals} {path}(?({query}))( {protocol:protocol})){:text}" {status:int} {bytes:size}( "{referer:text}" "{user_agent:text}")"#;
/// What often stands between a level and the message.
const ORIGIN: &str = "{gap}([{thread:thread}]{gap})({logger:source}{gap})";

const TABLE: &[(&[&str], Body)] = &[
    // CRI
    (&["{time} {stream:stream} {:capitals} "], Body::Line),
    // Common and combined access logs, also after a virtual host
    (&["{client} {} {user} ", ACCESS], Body::Extras),
    (&["{client}, ({}, )({}, ){} {} {user} ", ACCESS], Body::Extras),
    (&[ACCESS], Body::Extras),
    (&["{host:host} {client} {} {user} ", ACCESS], Body::Extras),
    // Syslog: RFC 5424, then RFC 3164 and the files that daemons write
    (&["<{priority:priority}>1 ({time})(-) {hostname} {app} {pid} {msgid} {structured} "], Body::Line),
    (&["(<{priority:priority}>){time} {hostname:host} {app}[{pid:int}]: "], Body::Line),
    (&["(<{priority:priority}>){syslog_time} {hostname:host} {app}: "], Body::Line),
    (&["{syslog_time} ({hostname:host} {}.{level} )({}.{level} ){app}[{pid:int}]: "], Body::Line),
    (&["<{priority:priority}>({time} ({hostname:host} ))({app}([{pid:int}]): )"], Body::Line),
    // nginx errors
    (&["{time} [{level}] {pid:int}#{tid:int}: (*{connection:int} )"], Body::Context),
    (&["nginx: [{level}] "], Body::Message),
    // Apache errors
    (
        &["[{time}] [(({module}):){level}] [pid {pid:int}(:tid {tid:int})] ([client {client:text}] )"],
        Body::Message,
    ),
    (&["[{time}] [{level}] [client {client:text}] "], Body::Message),
    // klog and glog
    (&["{letter}{klog_time} {thread:int} {source}] "], Body::Message),
    // PostgreSQL, also with the prefix of Amazon RDS
    (&["{time} [{pid:int}(-{:int})](:) ([{:int}-{:int}] )({user}@{database} ){level}: "], Body::Message),
    (
        &["{time} [{pid:int}]: ([{:int}-{:int}] )user=({user}),db=({database})(,{}) ({level}: )"],
        Body::Message,
    ),
    (&["{time}:({client}):({user})@({database}):[{pid:int}]:({level}: )"], Body::Message),
    // Spring Boot
    (
        &["{time} {level} {pid:int} --- ([{app:text}] [{thread:text}] )([{thread:text}] ){logger} : "],
        Body::Message,
    ),
    // Python, Ruby, Monolog, Redis and logrus
    (&["{time} - {logger} - {level} - "], Body::Message),
    (&["{LEVEL}:{logger}:"], Body::Message),
    (&["{letter}, [{time} #{pid:int}] {level} -- ({logger}): "], Body::Message),
    (&["[{time}] {logger}.{LEVEL}: "], Body::Message),
    (&["{pid:int}:{role:capitals} {time} "], Body::Message),
    (&["{LEVEL}[({time})({:int})] "], Body::Message),
    // env_logger, Celery, NLog, NestJS, PHP and Telegraf
    (&["[{time} {LEVEL} {logger}] "], Body::Message),
    (&["[{time}: {LEVEL}/{thread}] "], Body::Message),
    (&["{time}|{level}|{logger}|"], Body::Message),
    (&["[Nest] {pid:int} - {time} {LEVEL} ([{logger}] )"], Body::Message),
    (&["[{time}( {})] PHP (Parse ){level}( error): "], Body::Message),
    (&["{time} {letter}! "], Body::Message),
    // A time and a level in either order, or one of them
    (&["{time} [{thread:thread}] {LEVEL} ", ORIGIN], Body::Message),
    (&["([){time}(]){gap}{later_level}", ORIGIN], Body::Message),
    (&["([){level}( )(]){gap}([){time}(])", ORIGIN], Body::Message),
    (&["{LEVEL} [{thread:text}] {time}", ORIGIN], Body::Message),
    (&["{time} [{pid:int}] ({user}@{database} )"], Body::Message),
    (&["([){time}(]){gap}"], Body::Unknown),
    // Docker Compose
    (&["{container:container} | "], Body::Line),
    (&["[{level}( )]{gap}"], Body::Message),
    (&["{level}: "], Body::Message),
    (&["{LEVEL} {gap}"], Body::Message),
];

pub struct Layout {
    pub steps: Vec<Step>,
    pub needs: Traits,
    pub body: Body,
}

pub static LAYOUTS: LazyLock<Vec<Layout>> = LazyLock::new(|| {
    let compiled = TABLE.iter().map(|&(parts, body)| (compile(&parts.concat()), body));
    compiled.map(|(steps, body)| Layout { needs: needed_by(&steps), steps, body }).collect()
});

/// Whether a line can have this field without containing its name.
pub fn is_layout_field(name: &[u8]) -> bool {
    LAYOUTS.iter().any(|layout| has_field(&layout.steps, name))
}
