#include "agent/client/network/leases.hpp"

#include <filesystem>

#include "io/net/ip.hpp"
#include "io/os/directory.hpp"

namespace drover::network {
namespace {

void link_leases(const std::filesystem::path& from, const std::filesystem::path& to) {
    namespace fs = std::filesystem;
    std::error_code ignored;
    fs::create_directories(to, ignored);
    for (const std::string& name :
         os::names_in(from.string()).value_or(std::vector<std::string>{})) {
        // An address that has just been freed is still in the host's ARP cache, so the rotation
        // goes on.
        if (name.starts_with("last_reserved_ip"))
            fs::copy_file(from / name, to / name, fs::copy_options::skip_existing, ignored);
        if (!io::Ip::parse(name)) continue;
        if (!fs::is_symlink(from / name, ignored)) {
            fs::create_symlink(from / name, to / name, ignored);
        } else if (!fs::exists(from / name, ignored)) {
            fs::remove(from / name, ignored);
        }
    }
}

}  // namespace

void share_leases_with_nomad(const std::string& network) {
    const std::string own = "/var/lib/cni/networks/" + network;
    // Older versions of Nomad use the second folder.
    for (const char* const theirs : {"/run/cni/nomad", "/var/lib/cni/networks/nomad"}) {
        if (own == theirs || !os::names_in(theirs)) continue;
        link_leases(theirs, own);
        link_leases(own, theirs);
    }
}

}  // namespace drover::network
