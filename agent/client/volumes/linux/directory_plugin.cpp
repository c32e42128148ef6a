#include "agent/client/volumes/directory_plugin.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <charconv>

#include "engine/base/quoted.hpp"
#include "engine/schema/host_volume.pb.h"
#include "io/os/files/posix.hpp"

namespace drover::agent::volumes {
namespace {

struct DirectoryAccess {
    static constexpr unsigned unchanged = ~0U;  // as chown() understands it
    unsigned mode = unchanged, uid = unchanged, gid = unchanged;
};

Result<DirectoryAccess> access_of(const schema::HostVolume& volume) {
    DirectoryAccess access;
    for (const schema::StringPair& pair : volume.parameters()) {
        const bool is_mode = pair.key() == "mode";
        const std::string name = "the parameter " + drover::quoted(pair.key());
        if (!is_mode && pair.key() != "uid" && pair.key() != "gid")
            return fail(Errc::invalid_argument, name + " is not known; use mode, uid and gid");
        unsigned& number = is_mode ? access.mode : pair.key() == "uid" ? access.uid : access.gid;
        const char* const end = pair.value().data() + pair.value().size();
        const auto parsed = std::from_chars(pair.value().data(), end, number, is_mode ? 8 : 10);
        if (parsed != std::from_chars_result{end, {}} || number == DirectoryAccess::unchanged ||
            (is_mode && number > ALLPERMS))
            return fail(
                Errc::invalid_argument,
                name + " is " + drover::quoted(pair.value()) +
                    (is_mode ? "; write an octal mode such as \"0750\"" : "; write a numeric ID"));
    }
    return access;
}

// The servers will count on the directory, so it must survive a power loss.
bool set_access_durably(int directory, const DirectoryAccess& access) {
    const drivers::UniqueFd parent{::openat(directory, "..", O_RDONLY | O_CLOEXEC)};
    return ::fchown(directory, access.uid, access.gid) == 0 &&
           (access.mode == DirectoryAccess::unchanged || ::fchmod(directory, access.mode) == 0) &&
           ::fsync(directory) == 0 && ::fsync(parent.get()) == 0;
}

}  // namespace

bool must_exist(const schema::HostVolume& volume) { return !volume.host_path().empty(); }

Result<Created> create_directory(const std::string& path, const schema::HostVolume& volume) {
    const auto access = access_of(volume);
    if (!access) return tl::unexpected{access.error()};
    if (!must_exist(volume) && ::mkdir(path.c_str(), drivers::private_directory) != 0 &&
        errno != EEXIST)
        return drivers::fail_errno("cannot create", path, errno);
    const drivers::UniqueFd directory{
        ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
    if (!directory.valid()) return drivers::fail_errno("cannot open", path, errno);
    // A restore keeps the owner and the mode that a task has set.
    const bool is_restore = must_exist(volume) && volume.operation().is_done();
    if (is_restore || set_access_durably(directory.get(), *access)) return Created{path};
    const int error = errno;
    if (!must_exist(volume)) ::rmdir(path.c_str());
    return drivers::fail_errno("cannot set the owner and mode of", path, error);
}

}  // namespace drover::agent::volumes
