// Gives every thread the 8 MiB of stack that it has on Linux, for which the parsers' limits are
// made. macOS would give it 512 KiB, and std::thread cannot ask for more.
#include <dlfcn.h>
#include <pthread.h>

extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* given, void* (*run)(void*),
                              void* argument) {
    static const auto create =
        reinterpret_cast<decltype(&pthread_create)>(::dlsym(RTLD_NEXT, "pthread_create"));
    if (given != nullptr) return create(thread, given, run, argument);
    pthread_attr_t larger{};
    ::pthread_attr_init(&larger);
    ::pthread_attr_setstacksize(&larger, size_t{8} << 20);
    const int error = create(thread, &larger, run, argument);
    ::pthread_attr_destroy(&larger);
    return error;
}
