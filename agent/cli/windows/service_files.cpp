#include "agent/cli/windows/service_files.hpp"

#include "io/os/windows/win32.hpp"

#include <aclapi.h>
#include <shlobj.h>

#include <array>
#include <filesystem>
#include <iostream>

#include "engine/schema/json_value.hpp"
#include "io/disk/durable_file.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

namespace fs = std::filesystem;

std::string known_folder(int which) {
    std::array<wchar_t, MAX_PATH> folder{};
    ::SHGetFolderPathW(nullptr, which, nullptr, 0, folder.data());
    return os::to_utf8(folder.data());
}

bool belongs_to_administrator(const std::string& path) {
    PSID owner{}, own{};
    PSECURITY_DESCRIPTOR descriptor{};
    if (::GetNamedSecurityInfoW(os::to_utf16(path).c_str(), SE_FILE_OBJECT,
                                OWNER_SECURITY_INFORMATION, &owner, nullptr, nullptr, nullptr,
                                &descriptor) != ERROR_SUCCESS)
        return false;
    // The private access list ends with this process's user.
    PACL list{};
    BOOL ignored{};
    ::GetSecurityDescriptorDacl(os::private_attributes()->lpSecurityDescriptor, &ignored, &list,
                                &ignored);
    bool is_trusted = false;
    for (DWORD i = 0; i < list->AceCount && ::GetAce(list, i, &own); ++i)
        is_trusted =
            is_trusted || ::EqualSid(owner, &static_cast<ACCESS_ALLOWED_ACE*>(own)->SidStart);
    ::LocalFree(descriptor);
    return is_trusted;
}

// Any user may create a folder in ProgramData, and could then configure a service that is SYSTEM.
Result<void> make_private_folder(const std::string& folder) {
    if (auto made = io::make_directories(folder); !made) return made;
    const std::string shared = os::with_slashes(known_folder(CSIDL_COMMON_APPDATA));
    for (fs::path one = folder;; one = one.parent_path()) {
        if (!belongs_to_administrator(one.string())) {
            return fail(Errc::permission_denied,
                        one.string() +
                            " belongs to another user; check its files, and make "
                            "Administrators its owner");
        }
        if (!one.parent_path().generic_string().starts_with(shared + "/")) break;
    }
    if (!os::make_private(folder, true))
        return drivers::fail_errno("cannot restrict", folder, errno);
    return {};
}

// The executors of running tasks use the old program. Windows lets it be renamed, but not removed.
Result<void> replace_program(const std::string& from, const std::string& to) {
    std::error_code error;
    const std::string aside = to + ".old-" + std::to_string(io::wall_now().value());
    if (!os::rename_file(to, aside) && errno != ENOENT)
        return drivers::fail_errno("cannot replace", to, errno);
    if (fs::copy_file(from, to, error)) return {};
    os::rename_file(aside, to);
    return fail(Errc::internal, "cannot copy " + from + " to " + to + ": " + error.message());
}

}  // namespace

void complete_folders(ServiceInstallation& wanted) {
    const auto complete = [](std::string& folder, const std::string& usual) {
        std::error_code ignored;
        const fs::path whole = fs::absolute(folder.empty() ? usual : folder, ignored) / "";
        folder = whole.lexically_normal().parent_path().generic_string();
    };
    complete(wanted.install_dir, known_folder(CSIDL_PROGRAM_FILES) + "/Drover");
    complete(wanted.config_dir, known_folder(CSIDL_COMMON_APPDATA) + "/Drover/config");
    complete(wanted.data_dir, known_folder(CSIDL_COMMON_APPDATA) + "/Drover/data");
}

bool has_configuration(const ServiceInstallation& wanted) {
    return !os::names_in(wanted.config_dir).value_or(std::vector<std::string>{}).empty();
}

Result<void> write_configuration(const ServiceInstallation& wanted) {
    if (auto made = make_private_folder(wanted.config_dir); !made) return made;
    if (auto made = make_private_folder(wanted.data_dir); !made) return made;
    if (has_configuration(wanted)) {
        std::cout << "Keeping the configuration in " << wanted.config_dir << "\n";
        return {};
    }
    const auto text = [](const std::string& path) { return schema::print_json(path); };
    const std::string file = wanted.config_dir + "/drover.hcl";
    std::cout << "Writing " << file << "\n";
    return io::write_file_durably(file, "data_dir = " + text(wanted.data_dir) + "\nlog_file = " +
                                            text(wanted.data_dir + "/logs/drover.log") + R"(
log_rotate_max_files = 10

client {
  enabled = true
  # Replace this with the RPC addresses of your servers.
  servers = ["127.0.0.1:4647"]
}

# Windows has no other driver. Its tasks run as SYSTEM, so enable it only in a cluster with ACLs.
plugin "raw_exec" {
  config {
    enabled = false
  }
}
)");
}

Result<void> copy_programs(const std::string& install_dir) {
    const std::string own = os::own_program(), folder = own.substr(0, own.rfind('/'));
    std::error_code error;
    fs::create_directories(install_dir, error);
    if (error) return fail(Errc::internal, "cannot create " + install_dir + ": " + error.message());
    if (os::matches_glob(fs::canonical(folder, error).string(),
                         fs::canonical(install_dir, error).string()))
        return {};
    std::cout << "Copying the programs to " << install_dir << "\n";
    if (auto copied = replace_program(own, install_dir + "/drover.exe"); !copied) return copied;
    if (os::status_of(folder + "/sim.exe")) {
        if (auto copied = replace_program(folder + "/sim.exe", install_dir + "/sim.exe"); !copied)
            return copied;
    }
    for (const auto& name : os::names_in(install_dir).value_or(std::vector<std::string>{})) {
        if (os::matches_glob("*.exe.old-*", name)) os::remove_file(install_dir + "/" + name);
    }
    if (!os::status_of(os::time_zone_folder())) return {};
    if (auto removed = drivers::remove_tree(install_dir + "/zoneinfo"); !removed) return removed;
    fs::copy(os::time_zone_folder(), install_dir + "/zoneinfo", fs::copy_options::recursive, error);
    if (error) return fail(Errc::internal, "cannot copy the time zones: " + error.message());
    return {};
}

}  // namespace drover::agent::cli
