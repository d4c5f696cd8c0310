/*
 * A preloaded library that makes writes to LMDB's meta pages and to the journal fail.
 *
 * While the file FAILING_WRITES exists, these writes fail in files whose path contains the file's first
 * word, with its second word as errno. If there is a third word, the first write to be flushed reaches the
 * page cache before it fails, and LMDB cannot undo it.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define META_BYTES 8192

typedef ssize_t (*writes)(int, const void *, size_t, off_t);

/** Returns the errno to inject, or 0 if the write should succeed. */
static int failure(int file, off_t at, int *is_kept) {
  const char *control_file = getenv("FAILING_WRITES");
  if (control_file == NULL) return 0;
  FILE *order = fopen(control_file, "r");
  if (order == NULL) return 0;
  char part[256] = "", how[16] = "";
  int number = 0;
  int words = fscanf(order, "%255s %d %15s", part, &number, how);
  fclose(order);
  char link[64], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (words < 2 || length <= 0) return 0;
  path[length] = 0;
  int is_meta = at < META_BYTES && strstr(path, "data.mdb") != NULL;
  if (strstr(path, part) == NULL || !(is_meta || strstr(path, "/journal") != NULL)) return 0;
  *is_kept = words > 2 && (fcntl(file, F_GETFL) & O_DSYNC) != 0;
  return number;
}

static ssize_t write_or_fail(writes real, int file, const void *bytes, size_t length, off_t at) {
  int is_kept = 0;
  int number = failure(file, at, &is_kept);
  if (number == 0) return real(file, bytes, length, at);
  if (is_kept) real(file, bytes, length, at);
  errno = number;
  return -1;
}

ssize_t pwrite(int file, const void *bytes, size_t length, off_t at) {
  static writes real;
  if (real == NULL) real = (writes)dlsym(RTLD_NEXT, "pwrite");
  return write_or_fail(real, file, bytes, length, at);
}

ssize_t pwrite64(int file, const void *bytes, size_t length, off_t at) {
  static writes real;
  if (real == NULL) real = (writes)dlsym(RTLD_NEXT, "pwrite64");
  return write_or_fail(real, file, bytes, length, at);
}

ssize_t pwritev64(int file, const struct iovec *pieces, int count, off64_t at) {
  size_t length = 0;
  for (int i = 0; i < count; i++) length += pieces[i].iov_len;
  char *bytes = malloc(length), *end = bytes;
  for (int i = 0; i < count; i++) end = mempcpy(end, pieces[i].iov_base, pieces[i].iov_len);
  ssize_t written = pwrite64(file, bytes, length, at);
  free(bytes);
  return written;
}

ssize_t pwritev(int file, const struct iovec *pieces, int count, off_t at) {
  return pwritev64(file, pieces, count, at);
}
