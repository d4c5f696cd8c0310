/** Small shared components. */
import type { ComponentChildren, ComponentProps, VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type Failure, failureOf } from '../failure.ts';
import { time } from '../format-numbers-and-times.ts';

/** Shows a time in the viewer's time zone, with the ISO timestamp as a tooltip. */
export function Time({ at }: { at: number | string }) {
  const iso = new Date(at).toISOString();
  return (
    <time dateTime={iso} title={iso}>
      {time(at)}
    </time>
  );
}

/** When something last happened, if ever. */
export function LastTime({ at }: { at: string | null }) {
  return at === null ? <span class="hint whole">not yet</span> : <Time at={at} />;
}

interface ChoiceProps {
  readonly label: string;
  readonly value: string;
  readonly options: readonly string[];
  readonly change: (value: string) => void;
}

export function Choice({ label, value, options, change }: ChoiceProps) {
  return (
    <label>
      {label}
      <select value={value} onChange={({ currentTarget }) => change(currentTarget.value)}>
        {options.map((option) => (
          <option key={option}>{option}</option>
        ))}
      </select>
    </label>
  );
}

interface InputProps {
  readonly label: string;
  readonly value: string;
  readonly change: (value: string) => void;
  /** For numbers. An input of the type `number` would report `7-14` as empty, which a form takes for no limit. */
  readonly inputMode?: 'numeric' | 'decimal';
}

/** A text input. It reports every keystroke, because the next render resets it to `value`. */
export function Input({ label, change, ...attributes }: InputProps) {
  return (
    <label>
      {label}
      <input type="text" {...attributes} onInput={({ currentTarget }) => change(currentTarget.value)} />
    </label>
  );
}

export function Form({ children }: { children: ComponentChildren }) {
  return (
    <form class="form tall" onSubmit={(event) => event.preventDefault()}>
      {children}
    </form>
  );
}

export function FailureNote({ failure }: { failure: Failure | undefined }) {
  if (failure === undefined) return null;
  return (
    <p class="note severe" role="alert">
      {failure.message} <span class="code">{failure.code}</span>
    </p>
  );
}

interface TitledProps {
  readonly title: string;
  readonly children: ComponentChildren;
}

export function Card({ title, children, aside }: TitledProps & { aside?: ComponentChildren }) {
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

type ButtonProps = ComponentProps<'button'> & {
  readonly label: string;
  readonly kind?: 'plain' | 'plain older' | 'danger' | 'bare' | 'sort';
};

export function Button({ label, kind = 'plain', ...attributes }: ButtonProps) {
  return (
    <button type="button" class={kind} {...attributes}>
      {label}
    </button>
  );
}

interface ActionProps {
  readonly label: string;
  readonly run: () => Promise<unknown>;
  readonly kind?: 'plain' | 'danger';
  readonly isOff?: boolean;
  /** In a `Form`, Enter presses the button of the type `submit`. */
  readonly type?: 'button' | 'submit';
  /** What the outcome depends on, such as a form's inputs. An error is shown only until this or the label changes. */
  readonly context?: string;
}

/** A button that is disabled while its action runs, and shows the error if it fails. */
export function Action({ label, run, kind = 'plain', isOff = false, type = 'button', context }: ActionProps) {
  const [state, setState] = useState<{ isBusy: boolean; failure?: Failure }>({ isBusy: false });
  useEffect(() => setState(({ isBusy }) => ({ isBusy })), [label, context]);
  const press = async () => {
    if (state.isBusy) return;
    setState({ isBusy: true });
    try {
      await run();
      setState({ isBusy: false });
    } catch (thrown) {
      setState({ isBusy: false, failure: failureOf(thrown) });
    }
  };
  return (
    <>
      <Button
        label={label}
        type={type}
        kind={kind}
        disabled={isOff}
        // A disabled button would lose the keyboard focus.
        aria-disabled={state.isBusy}
        aria-busy={state.isBusy}
        onClick={press}
      />
      {state.failure && (
        <span class="failure" role="alert">
          {state.failure.message}
        </span>
      )}
    </>
  );
}

/** A modal dialog. */
export function Dialog({ title, onClose, children }: TitledProps & { onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} onClose={onClose} aria-label={title}>
      <header>
        <h2>{title}</h2>
        <Button label="Close" onClick={() => dialog.current?.close()} />
      </header>
      {children}
    </dialog>
  );
}

/** A column's heading. That of a column of numbers is aligned to the right, and an element stands for itself. */
type Heading = string | { readonly numbers: string } | VNode | false | undefined;

/** A table that scrolls sideways if it is too wide. Its children are the rows. */
export function Table({ head, children }: { head: readonly Heading[]; children: ComponentChildren }) {
  const cellOf = (heading: Heading) => {
    if (typeof heading === 'string') return <th scope="col">{heading}</th>;
    return heading && 'numbers' in heading ? (
      <th scope="col" class="number">
        {heading.numbers}
      </th>
    ) : (
      heading
    );
  };
  return (
    <div class="wide">
      <table>
        <thead>
          <tr>{head.map(cellOf)}</tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}
