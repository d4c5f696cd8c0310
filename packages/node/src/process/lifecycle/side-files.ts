/** The port for the files that a node keeps beside its store. */
import { SideFile, type SideFileOptions } from '@mendlog/storage/data-dir';

export type SideFilePort<Content extends object> = Pick<
  SideFile<Content>,
  'problem' | 'load' | 'save' | 'close'
>;

export type OpenSideFile = <Content extends object>(
  options: SideFileOptions<Content>,
) => SideFilePort<Content>;

export function sideFilesIn(dataDir: string | undefined): OpenSideFile | undefined {
  return dataDir === undefined ? undefined : (options) => new SideFile(dataDir, options);
}
