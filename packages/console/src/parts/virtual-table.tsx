/** A scrolling table that renders only the items in view. An item is one or more rows, of any height. */
import { elementScroll, observeElementOffset, observeElementRect, Virtualizer } from '@tanstack/virtual-core';
import type { ComponentChildren } from 'preact';
import { useCallback, useLayoutEffect, useRef, useState } from 'preact/hooks';

const ROW_PIXELS = 30;
/** How many items are rendered beyond each edge of the view, so that the Tab key can reach them. */
const OVERSCAN = 12;

interface VirtualTableProps<Item> {
  readonly label: string;
  readonly kind: string;
  readonly head: ComponentChildren;
  readonly items: readonly Item[];
  readonly keyOf?: (item: Item) => string;
  readonly children: (item: Item) => ComponentChildren;
}

export function VirtualTable<Item>({ label, kind, head, items, keyOf, children }: VirtualTableProps<Item>) {
  const scroller = useRef<HTMLElement>(null);
  const [, render] = useState({});
  const options = {
    count: items.length,
    overscan: OVERSCAN,
    getItemKey: useCallback((i: number) => (keyOf && items[i] ? keyOf(items[i]) : i), [items]),
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PIXELS,
    onChange: () => render({}),
    scrollToFn: elementScroll,
    observeElementOffset,
    observeElementRect,
    useAnimationFrameWithResizeObserver: true,
  };
  const [list] = useState(() => new Virtualizer<HTMLElement, HTMLElement>(options));
  list.setOptions(options);
  // These two are the library's interface for framework adapters.
  useLayoutEffect(() => list._didMount(), []);
  useLayoutEffect(() => list._willUpdate());
  const shown = list.getVirtualItems();
  const [above, below] = [shown[0]?.start ?? 0, list.getTotalSize() - (shown.at(-1)?.end ?? 0)];
  return (
    <section ref={scroller} class="scroller" aria-label={label}>
      <table class={kind}>
        <thead>
          <tr>{head}</tr>
        </thead>
        <Spacer pixels={above} />
        {shown.map(({ key, index }) => (
          <tbody key={key} data-index={index} ref={list.measureElement}>
            {children(items[index] as Item)}
          </tbody>
        ))}
        <Spacer pixels={below} />
      </table>
    </section>
  );
}

function Spacer({ pixels }: { pixels: number }) {
  return (
    <tbody>
      <tr style={{ height: `${pixels}px` }} />
    </tbody>
  );
}
