// Validates the downloaded tree as a last step, whichever step produced it.

#include <cerrno>
#include <vector>

#include "agent/client/artifacts/getter/steps.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent::fetch {
namespace {

// Returns true if the symlink points outside the directory.
bool leads_out(int root, const std::string& path) {
    const drivers::UniqueFd opened{os::open_beneath(root, path, os::only_path)};
    return !opened.valid() && errno != ENOENT && errno != ENOTDIR;
}

void inspect_directory(const FetchRequest& request, int root, const std::string& folder,
                       const std::string& below, std::int64_t& bytes, int depth) {
    if (depth > 200) give_up(below + " lies too deep", false);
    const auto names = os::names_in(folder);
    if (!names) give_up(folder + " cannot be read");
    for (const std::string& name : *names) {
        const std::string path = folder + "/" + name;
        const std::string shown = below.empty() ? name : below + "/" + name;
        const auto status = os::status_of(path, os::no_follow);
        if (!status) give_up(shown + " cannot be read");
        if (status->is_link()) {
            if (leads_out(root, shown)) give_up(shown + " is a link out of its folder", false);
        } else if (status->is_directory()) {
            os::set_mode(path, (status->mode & 0777U) | 0700U);
            inspect_directory(request, root, path, shown, bytes, depth + 1);
        } else if (!status->is_regular()) {
            give_up(shown + " is neither a file nor a folder", false);
        } else {
            if ((status->mode & 07000U) != 0) os::set_mode(path, status->mode & 0777U);
            bytes += status->size;
        }
        if (bytes > request.unpacked_bytes_max)
            give_up("it is larger than the client's artifact.decompression_size_limit", false);
    }
}

}  // namespace

void inspect(const FetchRequest& request, const std::string& folder) {
    const drivers::UniqueFd root{os::open_file(folder, os::only_path | os::only_directory)};
    std::int64_t bytes = 0;
    inspect_directory(request, root.get(), folder, "", bytes, 0);
}

}  // namespace drover::agent::fetch
