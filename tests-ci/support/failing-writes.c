/*
 * Lets LMDB's meta pages and the journal fail as a disk may: preloaded into a process.
 *
 * While the file FAILING_WRITES is there, writing one of them in a folder whose path has the first word of that file fails with
 * the errno that is its second. With a third word the first write, which is to be flushed, gets into the memory of the system
 * before it fails, and LMDB cannot take it back.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define META_BYTES 8192

typedef ssize_t (*writes)(int, const void *, size_t, off_t);

/** 0 where this write is to work, else its errno. */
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
