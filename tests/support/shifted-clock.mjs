// Preload with --import to shift Date.now() by the milliseconds in the file that CLOCK_SHIFT_FILE names. A test can
// change the file while the process runs.
import { readFileSync } from 'node:fs';

const now = Date.now.bind(Date);
const shiftMs = () => Number(readFileSync(process.env.CLOCK_SHIFT_FILE, 'utf8'));
let aheadMs = shiftMs();
setInterval(() => {
  aheadMs = shiftMs();
}, 50).unref();
Date.now = () => now() + aheadMs;
