// Debian has no libstdc++ or OpenSSL for musl. Its builds for glibc load on musl with these symbols. For tests only.
#define _GNU_SOURCE
#include <link.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
char __libc_single_threaded; unsigned __cpu_model[4];
int __cpu_indicator_init(void) { return 0; }
int __cxa_thread_atexit_impl(void *f, void *o, void *d) { return 0; }
long __fdelt_chk(long d) { return d / 64; }
void *__memcpy_chk(void *d, void *s, size_t n) { return memcpy(d, s, n); }
void *__memset_chk(void *d, int c, size_t n) { return memset(d, c, n); }
char *__strcat_chk(char *d, char *s) { return strcat(d, s); }
int __vfprintf_chk(FILE *f, int x, char *t, va_list a) { return vfprintf(f, t, a); }
int __fprintf_chk(FILE *f, int x, char *t, ...) {
  va_list a; va_start(a, t); return vfprintf(f, t, a);
}
int __sprintf_chk(char *s, int x, size_t n, char *t, ...) {
  va_list a; va_start(a, t); return vsprintf(s, t, a);
}
size_t __strftime_l(char *s, size_t n, char *f, struct tm *t) { return strftime(s, n, f, t); }
void __syslog_chk(void) {}
unsigned arc4random(void) { unsigned r; getrandom(&r, 4, 0); return r; }
int getcontext(void) { return -1; } int setcontext(void) { return -1; } void makecontext(void) {}
struct found { unsigned long long flags; void *start, *end, *map, *frame; };
static int each(struct dl_phdr_info *o, size_t n, void *data) {
  void **ask = data, *frame = 0; int holds = 0;
  for (const Elf64_Phdr *h = o->dlpi_phdr; h < o->dlpi_phdr + o->dlpi_phnum; h++) {
    holds |= h->p_type == PT_LOAD && (size_t)ask[0] - (o->dlpi_addr + h->p_vaddr) < h->p_memsz;
    if (h->p_type == PT_GNU_EH_FRAME) frame = (void *)(o->dlpi_addr + h->p_vaddr);
  }
  if (holds) ((struct found *)ask[1])->frame = frame;
  return holds;
}
int _dl_find_object(void *pc, struct found *result) {
  void *ask[] = { pc, result }; return dl_iterate_phdr(each, ask) ? 0 : -1;
}
