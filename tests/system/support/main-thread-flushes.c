/* A preloaded library that ends the process if its main thread flushes while NO_FLUSHES is set. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

static int flush(const char *name, int file) {
  if (gettid() == getpid() && getenv("NO_FLUSHES") != NULL) _exit(77);
  return ((int (*)(int))dlsym(RTLD_NEXT, name))(file);
}

int fsync(int file) { return flush("fsync", file); }

int fdatasync(int file) { return flush("fdatasync", file); }
