/** Asks for an access token. `why` says why the last one was refused. */
import { useState } from 'preact/hooks';

export function SignIn({ why, signIn }: { why: string; signIn: (token: string) => void }) {
  const [typed, setTyped] = useState('');
  const [problem, setProblem] = useState(why);
  const submit = (event: Event) => {
    event.preventDefault();
    // The browser would refuse to send such a token in a header.
    const [stray] = /[^!-~]/u.exec(typed.trim()) ?? [];
    if (stray === undefined) signIn(typed.trim());
    else setProblem(`A token cannot contain “${stray}”. Copy the whole token, and nothing else.`);
  };
  return (
    <main class="sign-in">
      <h1>Mendlog</h1>
      <form class="form tall" onSubmit={submit}>
        <label>
          Access token
          <input
            type="password"
            value={typed}
            autocomplete="off"
            placeholder="mendlog_…"
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
        {problem !== '' && (
          <p class="note severe" role="alert">
            {problem}
          </p>
        )}
        <div>
          <button type="submit" disabled={typed.trim() === ''}>
            Sign in
          </button>
        </div>
        <p class="hint">
          Create a token with <code>mendlog token create</code>. Closing this tab signs you out.
        </p>
      </form>
    </main>
  );
}
