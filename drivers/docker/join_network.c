// The entrypoint of the network helper container (network_joiner.hpp). It enters the network
// namespace that is mounted at /drover-network and sleeps until it is killed. It uses no library,
// so that it runs in any image.
#if defined(__x86_64__)
enum { call_openat = 257, call_setns = 308, call_ppoll = 271, call_capset = 126, call_exit = 231 };
static long call(long number, long a, long b, long c, long d) {
    register long r10 __asm__("r10") = d;
    register long r8 __asm__("r8") = 0;
    long result;
    __asm__ volatile("syscall"
                     : "=a"(result)
                     : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8)
                     : "rcx", "r11", "memory");
    return result;
}
#elif defined(__aarch64__)
enum { call_openat = 56, call_setns = 268, call_ppoll = 73, call_capset = 91, call_exit = 94 };
static long call(long number, long a, long b, long c, long d) {
    register long x8 __asm__("x8") = number;
    register long x0 __asm__("x0") = a;
    register long x1 __asm__("x1") = b;
    register long x2 __asm__("x2") = c;
    register long x3 __asm__("x3") = d;
    register long x4 __asm__("x4") = 0;
    __asm__ volatile("svc 0"
                     : "+r"(x0)
                     : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4)
                     : "memory");
    return x0;
}
#else
#error "this processor's system calls are not known here"
#endif

void _start(void) {
    enum { here = -100, network_namespace = 0x40000000 };
    const long network = call(call_openat, here, (long)"/drover-network", 0, 0);
    if (network < 0 || call(call_setns, network, network_namespace, 0, 0) != 0) {
        call(call_exit, 1, 0, 0, 0);
    }
    // Drop all capabilities.
    static const unsigned header[2] = {0x20080522, 0}, none[6] = {0};
    call(call_capset, (long)header, (long)none, 0, 0);
    while (1) call(call_ppoll, 0, 0, 0, 0);
}
