#include "agent/client/disk/disk_reserve.hpp"

#include "agent/log/log.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {
namespace {

constexpr std::uint64_t reserve_files = 32, reserve_file_bytes = std::uint64_t{512} << 10;

bool is_short_of_space(const std::string& folder) {
    const auto disk = os::file_system_of(folder);
    return disk && (disk->available_bytes < reserve_files * reserve_file_bytes ||
                    (disk->inodes != 0 && disk->available_inodes < 2 * reserve_files));
}

}  // namespace

void fill_disk_reserve(const std::string& client_dir) {
    const std::string folder = client_dir + "/reserve";
    os::make_directory(folder, drivers::private_directory);
    auto number = os::names_in(folder).value_or(std::vector<std::string>{}).size();
    for (; number < reserve_files && !is_short_of_space(client_dir); ++number) {
        const drivers::UniqueFd file{
            os::open_file(folder + "/" + std::to_string(number), O_WRONLY | O_CREAT)};
        if (!file.valid() || !os::reserve_space(file.get(), reserve_file_bytes)) return;
    }
}

void use_disk_reserve(const std::string& client_dir) {
    const std::string folder = client_dir + "/reserve";
    if (os::status_of(folder) && is_short_of_space(client_dir) && drivers::remove_tree(folder))
        log(LogLevel::warn, "client",
            "the disk is nearly full, so the agent starts from its reserve");
}

}  // namespace drover::agent
