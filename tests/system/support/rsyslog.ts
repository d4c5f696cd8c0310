// The real rsyslog, apart from the machine's own logging.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, startCommand } from '@mendlog/test-support/command';
import { docBlocks } from '@mendlog/test-support/doc-blocks';

/** Returns a block of rsyslog's settings from the manual, after the templates that it needs. */
export function documentedRsyslog(page: string, file: string): string {
  return [...docBlocks('logs.md', 'text rsyslog-templates.conf'), ...docBlocks(page, `text ${file}`)].join(
    '\n',
  );
}

/** Starts rsyslog, which applies `settings` to the messages that arrive at the socket `socket` in `cwd`, or by UDP. */
export function startRsyslog(cwd: string, settings: string, env: NodeJS.ProcessEnv): Command {
  writeFileSync(
    join(cwd, 'conf'),
    `global(workDirectory="${cwd}" processInternalMessages="on")
    module(load="imuxsock" SysSock.Use="off")
    input(type="imuxsock" socket="${cwd}/socket")
    if $inputname != "imuxsock" and $inputname != "imudp" then stop
    ${settings}`,
  );
  return startCommand('rsyslogd', ['-n', '-f', `${cwd}/conf`, '-i', `${cwd}/pid`], { env });
}
