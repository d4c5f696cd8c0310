// The real rsyslog, apart from the machine's own logging.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, startCommand } from '@mendlog/test-support/command';

/** Starts rsyslog, which applies `settings` to the messages that arrive at the socket `socket` in `cwd`. */
export function startRsyslog(cwd: string, settings: string, env: NodeJS.ProcessEnv): Command {
  writeFileSync(
    join(cwd, 'conf'),
    `global(workDirectory="${cwd}" processInternalMessages="on")
    module(load="imuxsock" SysSock.Use="off")
    input(type="imuxsock" socket="${cwd}/socket")
    if $inputname != "imuxsock" then stop
    ${settings}`,
  );
  return startCommand('rsyslogd', ['-n', '-f', `${cwd}/conf`, '-i', `${cwd}/pid`], { env });
}
