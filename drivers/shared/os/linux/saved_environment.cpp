#include "drivers/shared/os/saved_environment.hpp"

#include <sys/mman.h>

#include <cerrno>
#include <filesystem>

#include "drivers/shared/os/record.hpp"

namespace drover::drivers {
namespace {

constexpr const char* memory_file_name = "task-environment";
constexpr std::size_t saved_bytes_max = std::size_t{64} << 20;

}  // namespace

Result<UniqueFd> save_environment(const std::vector<std::string>& environment) {
    UniqueFd file{::memfd_create(memory_file_name, MFD_CLOEXEC)};
    if (!file.valid()) return fail_errno("cannot save", "the task's environment", errno);
    Record record;
    for (const std::string& variable : environment) record.add("variable", variable);
    if (auto written = write_fully(file.get(), record.encode(), memory_file_name); !written)
        return tl::unexpected{written.error()};
    return file;
}

std::optional<std::vector<std::string>> saved_environment(const ProcessId& owner) {
    namespace fs = std::filesystem;
    const std::string target = std::string{"/memfd:"} + memory_file_name + " (deleted)";
    std::error_code error;
    for (fs::directory_iterator link{"/proc/" + std::to_string(owner.pid) + "/fd", error};
         link != fs::directory_iterator{}; link.increment(error)) {
        if (fs::read_symlink(*link, error) != target) continue;
        const auto record =
            Record::parse(read_file(link->path(), saved_bytes_max).value_or(""), memory_file_name);
        // If the owner is still alive, its PID was not reused.
        if (record && is_alive(owner)) return record->all("variable");
    }
    return std::nullopt;
}

}  // namespace drover::drivers
