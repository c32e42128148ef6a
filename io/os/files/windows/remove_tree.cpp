// Removes a directory tree. std::filesystem would follow junctions, because mingw knows no links.
#include <vector>

#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::drivers {

Result<void> remove_tree(const std::string& path) {
    std::vector<std::string> directories;  // each comes after its parent
    for (std::vector<std::string> waiting{path}; !waiting.empty();) {
        const std::string one = std::move(waiting.back());
        waiting.pop_back();
        if (os::remove_file(one) || errno == ENOENT) continue;
        if (errno != EISDIR) return fail_errno("cannot remove", one, errno);
        const auto names = os::names_in(one);
        if (!names) return fail_errno("cannot list", one, errno);
        for (const std::string& name : *names) waiting.push_back(one + "/" + name);
        directories.push_back(one);
    }
    for (; !directories.empty(); directories.pop_back()) {
        const std::wstring native =
            os::native_path(os::working_directory, directories.back()).value_or(L"");
        ::SetFileAttributesW(native.c_str(), FILE_ATTRIBUTE_NORMAL);
        if (::RemoveDirectoryW(native.c_str())) continue;
        const DWORD error = ::GetLastError();
        return os::fail_windows(error, "cannot remove " + directories.back());
    }
    return {};
}

}  // namespace drover::drivers
