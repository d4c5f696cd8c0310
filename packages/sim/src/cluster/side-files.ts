/** The files beside a store, on a simulated disk. A save is atomic, and a crash loses one that is in progress. */
import type { OpenSideFile } from '@mendlog/node/internal';
import type { SimProcess } from '../world/process.ts';
import { type Disk, FLUSH_MS_MAX } from './disk.ts';

export function sideFilesOn(disk: Disk, process: SimProcess): OpenSideFile {
  return ({ name, shape }) => {
    let saving: Promise<boolean> | undefined;
    const save = (content: object): Promise<boolean> => {
      if (saving !== undefined || disk.isFull) return Promise.resolve(false);
      const text = JSON.stringify(content);
      saving = new Promise((resolve) =>
        disk.after(process.random() * (FLUSH_MS_MAX + disk.slowMsMax), () =>
          process.run(() => {
            disk.sideFiles.set(name, text);
            saving = undefined;
            resolve(true);
          }),
        ),
      );
      return saving;
    };
    return {
      problem: undefined,
      load() {
        const text = disk.sideFiles.get(name);
        // A node that cannot read what it has saved fails to start, which is a violation.
        return text === undefined ? undefined : shape.parse(JSON.parse(text));
      },
      save,
      async close(last) {
        await saving;
        if (last !== undefined) await save(last);
      },
    };
  };
}
