#include "drivers/shared/executor/embedded_binary.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <string_view>

#include "io/os/files/posix.hpp"

// These symbols delimit the embedded executor. They are null in a binary that has none.
extern "C" [[gnu::weak]] const char drover_carried_program[];      // NOLINT
extern "C" [[gnu::weak]] const char drover_carried_program_end[];  // NOLINT

namespace drover::drivers {
namespace {

constexpr const char* own_binary = "/proc/self/exe";
constexpr unsigned executable = 0x10;  // MFD_EXEC, which kernels before 6.3 reject

UniqueFd make_memory_file() {
    constexpr unsigned flags = MFD_CLOEXEC | MFD_ALLOW_SEALING;
    UniqueFd file{::memfd_create("drover-executor", flags | executable)};
    return file.valid() ? std::move(file) : UniqueFd{::memfd_create("drover-executor", flags)};
}

std::string place_program() {
    if (drover_carried_program == nullptr) return own_binary;
    const std::string_view program{drover_carried_program, drover_carried_program_end};
    UniqueFd file = make_memory_file();
    if (!file.valid() || !write_fully(file.get(), program, "")) return own_binary;
    constexpr int seals = F_SEAL_WRITE | F_SEAL_GROW | F_SEAL_SHRINK | F_SEAL_SEAL;
    if (::fcntl(file.get(), F_ADD_SEALS, seals) != 0) return own_binary;
    const std::string path = "/proc/self/fd/" + std::to_string(file.get());
    if (::access(path.c_str(), X_OK) != 0) return own_binary;
    (void)file.release();
    return path;
}

}  // namespace

const std::string& embedded_binary_path() {
    static const std::string path = place_program();
    return path;
}

}  // namespace drover::drivers
