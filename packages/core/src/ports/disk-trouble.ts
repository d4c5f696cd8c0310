/** The reasons why a disk rejects writes, most severe first. */
export const DISK_TROUBLES = ['failing', 'quota', 'full'] as const;

export type DiskTrouble = (typeof DISK_TROUBLES)[number];
