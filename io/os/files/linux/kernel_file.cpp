#include "io/os/files/kernel_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

namespace drover::drivers {

Result<void> write_value(const std::string& folder, const std::string& file,
                         const std::string& value) {
    const std::string path = folder + "/" + file;
    const UniqueFd opened{::open(path.c_str(), O_WRONLY | O_CLOEXEC)};
    if (!opened.valid()) return fail_errno("cannot open", path, errno);
    if (::write(opened.get(), value.data(), value.size()) < 0) {
        return fail_errno("cannot write " + value + " to", path, errno);
    }
    return {};
}

}  // namespace drover::drivers
