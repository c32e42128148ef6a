// The functions that Drover and its static libraries call, and that glibc got only after 2.34.
#include <dlfcn.h>
#include <link.h>
#include <sys/mount.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>

namespace {

int system_call(long number, auto... arguments) {
    return static_cast<int>(::syscall(number, arguments...));
}

struct ObjectSearch {
    std::uintptr_t address;
    std::uintptr_t unwind_table;
};

int search_object(dl_phdr_info* object, std::size_t /*size*/, void* own) {
    ObjectSearch& search = *static_cast<ObjectSearch*>(own);
    search.unwind_table = 0;
    bool is_inside = false;
    for (int i = 0; i < object->dlpi_phnum; ++i) {
        const ElfW(Phdr) & segment = object->dlpi_phdr[i];
        const std::uintptr_t start = object->dlpi_addr + segment.p_vaddr;
        if (segment.p_type == PT_GNU_EH_FRAME) search.unwind_table = start;
        if (segment.p_type == PT_LOAD && search.address - start < segment.p_memsz) is_inside = true;
    }
    return is_inside ? 1 : 0;
}

}  // namespace

// Shared libraries of the system must keep getting glibc's own functions.
asm(".hidden fsopen, fsconfig, fsmount, move_mount, open_tree, mount_setattr\n"
    ".hidden arc4random, arc4random_buf, _dl_find_object");

int fsopen(const char* type, unsigned flags) noexcept {
    return system_call(SYS_fsopen, type, flags);
}

int fsconfig(int context, unsigned command, const char* key, const void* value,
             int extra) noexcept {
    return system_call(SYS_fsconfig, context, command, key, value, extra);
}

int fsmount(int context, unsigned flags, unsigned attributes) noexcept {
    return system_call(SYS_fsmount, context, flags, attributes);
}

int move_mount(int from, const char* from_path, int to, const char* to_path,
               unsigned flags) noexcept {
    return system_call(SYS_move_mount, from, from_path, to, to_path, flags);
}

int open_tree(int directory, const char* path, unsigned flags) noexcept {
    return system_call(SYS_open_tree, directory, path, flags);
}

int mount_setattr(int directory, const char* path, unsigned flags, mount_attr* attributes,
                  std::size_t size) noexcept {
    return system_call(SYS_mount_setattr, directory, path, flags, attributes, size);
}

// It cannot report an error, and its callers must not go on without random bytes.
void arc4random_buf(void* buffer, std::size_t size) noexcept {
    for (std::size_t filled = 0; filled < size;) {
        const ssize_t count = ::getrandom(static_cast<char*>(buffer) + filled, size - filled, 0);
        if (count < 0 && errno != EINTR) std::abort();
        if (count > 0) filled += static_cast<std::size_t>(count);
    }
}

std::uint32_t arc4random() noexcept {
    std::uint32_t number = 0;
    arc4random_buf(&number, sizeof number);
    return number;
}

// libgcc calls it for every frame that an exception passes, and reads only the unwind table.
int _dl_find_object(void* address, dl_find_object* result) noexcept {
    ObjectSearch search{reinterpret_cast<std::uintptr_t>(address), 0};
    if (::dl_iterate_phdr(search_object, &search) == 0) return -1;
    *result = {};
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers
    result->dlfo_eh_frame = reinterpret_cast<void*>(search.unwind_table);
    return 0;
}
