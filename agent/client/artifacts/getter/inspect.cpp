// Validates the downloaded tree as a last step, whichever step produced it.
#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <vector>

#include "agent/client/artifacts/getter/steps.hpp"

namespace drover::agent::fetch {
namespace {

std::vector<std::string> names_in(const std::string& folder) {
    std::vector<std::string> names;
    DIR* const listing = ::opendir(folder.c_str());
    if (listing == nullptr) give_up(folder + " cannot be read");
    while (const dirent* const entry = ::readdir(listing)) {
        const std::string name = entry->d_name;
        if (name != "." && name != "..") names.push_back(name);
    }
    ::closedir(listing);
    return names;
}

// Returns true if the symlink points outside the directory. The kernel resolves it with
// RESOLVE_BENEATH.
bool leads_out(int root, const std::string& path) {
    open_how how{};
    how.flags = O_PATH | O_CLOEXEC;
    how.resolve = RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS;
    const auto opened =
        static_cast<int>(::syscall(SYS_openat2, root, path.c_str(), &how, sizeof how));
    if (opened >= 0) (void)::close(opened);
    return opened < 0 && errno != ENOENT && errno != ENOTDIR;
}

void inspect_directory(const FetchRequest& request, int root, const std::string& folder,
                       const std::string& below, std::int64_t& bytes, int depth) {
    if (depth > 200) give_up(below + " lies too deep", false);
    for (const std::string& name : names_in(folder)) {
        const std::string path = folder + "/" + name;
        const std::string shown = below.empty() ? name : below + "/" + name;
        struct stat info{};
        if (::lstat(path.c_str(), &info) != 0) give_up(shown + " cannot be read");
        if (S_ISLNK(info.st_mode)) {
            if (leads_out(root, shown)) give_up(shown + " is a link out of its folder", false);
        } else if (S_ISDIR(info.st_mode)) {
            (void)::chmod(path.c_str(), (info.st_mode & 0777U) | 0700U);
            inspect_directory(request, root, path, shown, bytes, depth + 1);
        } else if (!S_ISREG(info.st_mode)) {
            give_up(shown + " is neither a file nor a folder", false);
        } else {
            if ((info.st_mode & 07000U) != 0) (void)::chmod(path.c_str(), info.st_mode & 0777U);
            bytes += info.st_size;
        }
        if (bytes > request.unpacked_bytes_max)
            give_up("it is larger than the client's artifact.decompression_size_limit", false);
    }
}

}  // namespace

void inspect(const FetchRequest& request, const std::string& folder) {
    const int root = ::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
    std::int64_t bytes = 0;
    inspect_directory(request, root, folder, "", bytes, 0);
    (void)::close(root);
}

}  // namespace drover::agent::fetch
