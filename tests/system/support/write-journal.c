/*
 * A preloaded library that logs a process's operations on selected files, in order: writes with their data,
 * truncations, flushes with their start positions, and new directory entries. A test uses the log to build a
 * possible disk state after a power cut: all flushed data, and any part of the rest.
 *
 *   MENDLOG_JOURNAL        the file to write
 *   MENDLOG_JOURNAL_FOLDER the directory to watch, recursively
 *
 * A record: op u8 | durable u8 | path bytes u16 | data bytes u32 | number u64 | path | data; little-endian.
 *   op 1 write: number is the offset. op 2 truncate: number is the length.
 *   op 3 flush ended: number is the journal's length when it began. op 4: a file or directory was created.
 * A write through a descriptor that was opened with O_DSYNC is durable by itself.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

#define FILES_MAX 4096
#define PATH_BYTES_MAX 1024

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int journal = -1;
static uint64_t journal_length;
static char folder[PATH_BYTES_MAX];
static char *paths[FILES_MAX];
static int durable[FILES_MAX];

static int (*real_open)(const char *, int, ...);
static int (*real_close)(int);
static ssize_t (*real_write)(int, const void *, size_t);
static ssize_t (*real_writev)(int, const struct iovec *, int);
static ssize_t (*real_pwrite)(int, const void *, size_t, off64_t);
static int (*real_fdatasync)(int);
static int (*real_fsync)(int);
static int (*real_ftruncate)(int, off64_t);
static int (*real_mkdir)(const char *, mode_t);

static void prepare(void) {
  if (real_open) return;
  real_close = dlsym(RTLD_NEXT, "close");
  real_write = dlsym(RTLD_NEXT, "write");
  real_writev = dlsym(RTLD_NEXT, "writev");
  real_pwrite = dlsym(RTLD_NEXT, "pwrite64");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_ftruncate = dlsym(RTLD_NEXT, "ftruncate64");
  real_mkdir = dlsym(RTLD_NEXT, "mkdir");
  real_open = dlsym(RTLD_NEXT, "open64");
  const char *path = getenv("MENDLOG_JOURNAL");
  const char *watched = getenv("MENDLOG_JOURNAL_FOLDER");
  if (!path || !watched) return;
  strncpy(folder, watched, PATH_BYTES_MAX - 1);
  journal = real_open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
}

static int is_watched(int fd) { return journal >= 0 && fd >= 0 && fd < FILES_MAX && paths[fd] != NULL; }

/* Returns the path relative to the watched directory, or NULL if it is outside. */
static const char *below(const char *path) {
  size_t length = strlen(folder);
  if (journal < 0 || strncmp(path, folder, length) != 0) return NULL;
  if (path[length] == '\0') return path + length;
  return path[length] == '/' ? path + length + 1 : NULL;
}

/* The lock is held. */
static void put_of(const char *path, int is_durable, uint8_t op, uint64_t number, const struct iovec *data,
                   int count) {
  uint32_t data_bytes = 0;
  for (int i = 0; i < count; i++) data_bytes += (uint32_t)data[i].iov_len;
  uint16_t path_bytes = (uint16_t)strlen(path);
  unsigned char head[16];
  head[0] = op;
  head[1] = (unsigned char)is_durable;
  memcpy(head + 2, &path_bytes, 2);
  memcpy(head + 4, &data_bytes, 4);
  memcpy(head + 8, &number, 8);
  struct iovec all[2 + count];
  all[0] = (struct iovec){head, sizeof head};
  all[1] = (struct iovec){(void *)path, path_bytes};
  for (int i = 0; i < count; i++) all[2 + i] = data[i];
  size_t whole = sizeof head + path_bytes + data_bytes;
  if (real_writev(journal, all, 2 + count) != (ssize_t)whole) abort();
  journal_length += whole;
}

static void put(int fd, uint8_t op, uint64_t number, const struct iovec *data, int count) {
  put_of(paths[fd], durable[fd], op, number, data, count);
}

static int open_any(const char *path, int flags, mode_t mode) {
  prepare();
  const char *name = below(path);
  if (name == NULL) return real_open(path, flags, mode);
  pthread_mutex_lock(&lock);
  int is_new = (flags & O_CREAT) && access(path, F_OK) != 0;
  int fd = real_open(path, flags, mode);
  if (fd >= 0 && fd < FILES_MAX) {
    free(paths[fd]);
    paths[fd] = strdup(name);
    durable[fd] = (flags & O_DSYNC) == O_DSYNC;
    if (is_new) put(fd, 4, 0, NULL, 0);
  }
  pthread_mutex_unlock(&lock);
  return fd;
}

int mkdir(const char *path, mode_t mode) {
  prepare();
  const char *name = below(path);
  if (name == NULL) return real_mkdir(path, mode);
  pthread_mutex_lock(&lock);
  int result = real_mkdir(path, mode);
  if (result == 0) put_of(name, 0, 4, 0, NULL, 0);
  pthread_mutex_unlock(&lock);
  return result;
}

int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = (flags & O_CREAT) ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return open_any(path, flags, mode);
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = (flags & O_CREAT) ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return open_any(path, flags, mode);
}

int close(int fd) {
  prepare();
  if (is_watched(fd)) {
    pthread_mutex_lock(&lock);
    free(paths[fd]);
    paths[fd] = NULL;
    pthread_mutex_unlock(&lock);
  }
  return real_close(fd);
}

ssize_t write(int fd, const void *data, size_t length) {
  prepare();
  if (!is_watched(fd)) return real_write(fd, data, length);
  pthread_mutex_lock(&lock);
  off64_t at = lseek64(fd, 0, SEEK_CUR);
  ssize_t written = real_write(fd, data, length);
  struct iovec piece = {(void *)data, written > 0 ? (size_t)written : 0};
  if (written > 0) put(fd, 1, (uint64_t)at, &piece, 1);
  pthread_mutex_unlock(&lock);
  return written;
}

ssize_t writev(int fd, const struct iovec *pieces, int count) {
  prepare();
  if (!is_watched(fd)) return real_writev(fd, pieces, count);
  pthread_mutex_lock(&lock);
  off64_t at = lseek64(fd, 0, SEEK_CUR);
  ssize_t written = real_writev(fd, pieces, count);
  size_t whole = 0;
  for (int i = 0; i < count; i++) whole += pieces[i].iov_len;
  /* A short write would need its pieces cut. */
  if (written >= 0 && (size_t)written != whole) abort();
  if (written > 0) put(fd, 1, (uint64_t)at, pieces, count);
  pthread_mutex_unlock(&lock);
  return written;
}

ssize_t pwrite64(int fd, const void *data, size_t length, off64_t at) {
  prepare();
  if (!is_watched(fd)) return real_pwrite(fd, data, length, at);
  pthread_mutex_lock(&lock);
  ssize_t written = real_pwrite(fd, data, length, at);
  struct iovec piece = {(void *)data, written > 0 ? (size_t)written : 0};
  if (written > 0) put(fd, 1, (uint64_t)at, &piece, 1);
  pthread_mutex_unlock(&lock);
  return written;
}

ssize_t pwrite(int fd, const void *data, size_t length, off_t at) { return pwrite64(fd, data, length, at); }

static int flushed(int fd, int (*flush)(int)) {
  if (!is_watched(fd)) return flush(fd);
  pthread_mutex_lock(&lock);
  uint64_t began = journal_length;
  pthread_mutex_unlock(&lock);
  int result = flush(fd);
  pthread_mutex_lock(&lock);
  if (result == 0 && is_watched(fd)) put(fd, 3, began, NULL, 0);
  pthread_mutex_unlock(&lock);
  return result;
}

int fdatasync(int fd) {
  prepare();
  return flushed(fd, real_fdatasync);
}

int fsync(int fd) {
  prepare();
  return flushed(fd, real_fsync);
}

int ftruncate64(int fd, off64_t length) {
  prepare();
  if (!is_watched(fd)) return real_ftruncate(fd, length);
  pthread_mutex_lock(&lock);
  int result = real_ftruncate(fd, length);
  if (result == 0) put(fd, 2, (uint64_t)length, NULL, 0);
  pthread_mutex_unlock(&lock);
  return result;
}

int ftruncate(int fd, off_t length) { return ftruncate64(fd, length); }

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
