/** A text input with a list of options. The arrow keys move, Enter picks, and Escape closes the list. */
import type { ComponentProps, RefObject } from 'preact';
import { useId, useLayoutEffect, useState } from 'preact/hooks';

export interface Option {
  readonly text: string;
  readonly hint?: string;
}

interface ComboboxProps<Item extends Option> {
  readonly label: string;
  readonly kind: string;
  readonly value: string;
  readonly options: readonly Item[];
  readonly isOpen: boolean;
  readonly setIsOpen: (isOpen: boolean) => void;
  readonly onInput: (text: string) => void;
  readonly onPick: (option: Item) => void;
  readonly inputRef?: RefObject<HTMLInputElement | null>;
  readonly attributes: Pick<ComponentProps<'input'>, 'placeholder' | 'aria-invalid' | 'aria-describedby'>;
}

export function Combobox<Item extends Option>(props: ComboboxProps<Item>) {
  const {
    label,
    kind,
    value,
    options,
    isOpen,
    setIsOpen,
    onInput,
    onPick,
    inputRef = null,
    attributes,
  } = props;
  const id = useId();
  // The highlighted option is tracked by its text, not its index, because options arrive while the list is open.
  const [activeText, setActiveText] = useState<string>();
  const shown = isOpen ? options : [];
  const at = shown.findIndex(({ text }) => text === activeText);
  useLayoutEffect(() => {
    document.getElementById(`${id}-${at}`)?.scrollIntoView({ block: 'nearest' });
  }, [at]);
  const reset = (opens: boolean) => {
    setActiveText(undefined);
    setIsOpen(opens);
  };
  const pick = (event: Event, option: Item) => {
    event.preventDefault();
    setActiveText(undefined);
    onPick(option);
  };
  const press = (event: KeyboardEvent) => {
    const { key, isComposing } = event;
    const active = shown[at];
    if (isComposing) return;
    if (key === 'ArrowDown' || key === 'ArrowUp') {
      event.preventDefault();
      setIsOpen(true);
      setActiveText(options.at(key === 'ArrowDown' ? (at + 1) % options.length : Math.max(at, 0) - 1)?.text);
    } else if (active && (key === 'Enter' || key === 'Tab')) pick(event, active);
    else if (['Enter', 'Escape', 'ArrowLeft', 'ArrowRight', 'Home', 'End'].includes(key)) reset(false);
  };
  return (
    <div class={`combobox ${kind}`}>
      <label>
        {label}
        <input
          {...attributes}
          ref={inputRef}
          type="text"
          role="combobox"
          value={value}
          spellcheck={false}
          autocapitalize="off"
          autocomplete="off"
          aria-autocomplete="list"
          aria-expanded={shown.length > 0}
          aria-controls={id}
          aria-activedescendant={at < 0 ? undefined : `${id}-${at}`}
          onKeyDown={press}
          onClick={() => reset(true)}
          onBlur={() => reset(false)}
          onInput={({ currentTarget }) => {
            onInput(currentTarget.value);
            reset(true);
          }}
        />
      </label>
      <div
        id={id}
        role="listbox"
        aria-label="Suggestions"
        tabIndex={-1}
        hidden={shown.length === 0}
        onMouseDown={(event) => event.preventDefault()}
      >
        {shown.map((option, i) => (
          <div
            key={option.text}
            id={`${id}-${i}`}
            role="option"
            tabIndex={-1}
            aria-selected={i === at}
            onMouseDown={(event) => pick(event, option)}
          >
            <span class="value">{option.text}</span> <span class="hint">{option.hint}</span>
          </div>
        ))}
      </div>
    </div>
  );
}
