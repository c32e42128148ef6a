#include "agent/migration/systemd_units.hpp"

#include <array>
#include <map>

#include "agent/config/beside_nomad.hpp"
#include "drivers/shared/os/run_program.hpp"
#include "io/disk/whole_file.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent {
namespace {

// An earlier folder overrides a later one.
constexpr std::array unit_folders{"/etc/systemd/system/", "/run/systemd/system/",
                                  "/usr/local/lib/systemd/system/", "/usr/lib/systemd/system/",
                                  "/lib/systemd/system/"};
constexpr std::size_t unit_bytes_max = std::size_t{1} << 20;

Result<void> systemctl(const std::string& verb, const std::string& unit) {
    const auto ran = drivers::run_to_end({"/usr/bin/env", "systemctl", verb, unit}, "",
                                         std::nullopt, std::chrono::minutes{1});
    if (ran && ran->status == 0) return {};
    return fail(Errc::internal, "`systemctl " + verb + " " + unit +
                                    "` has failed: " + (ran ? ran->errors : ran.error().message));
}

bool is_directory_of_service(const Config& undone) {
    for (const char* const folder : {"/etc/drover", "/usr/local/etc/drover"}) {
        Config service;
        if (!merge_path(service, folder)) continue;
        service.takes_over = true;
        place_beside_nomad(service);
        if (service.data_dir == undone.data_dir) return true;
    }
    return false;
}

}  // namespace

std::optional<std::string> unit_text(const std::string& name) {
    std::optional<std::string> text;
    std::map<std::string, std::string> drop_ins;
    for (const std::string folder : unit_folders) {
        if (auto file = io::read_whole_file(folder + name, unit_bytes_max); file && !text)
            text = std::move(*file);
        const std::string extra = folder + name + ".d/";
        for (const std::string& file : os::names_in(extra).value_or(std::vector<std::string>{})) {
            if (file.ends_with(".conf")) drop_ins.emplace(file, extra + file);
        }
    }
    if (!text) return std::nullopt;
    for (const auto& [file, path] : drop_ins)
        *text += "\n" + io::read_whole_file(path, unit_bytes_max).value_or("");
    return text;
}

Result<bool> boot_with_nomad(const Config& undone) {
    if (!os::status_of("/run/systemd/system") || !unit_text("drover.service") ||
        !unit_text("nomad.service") || !is_directory_of_service(undone))
        return false;
    return systemctl("disable", "drover.service")
        .and_then([] { return systemctl("enable", "nomad.service"); })
        .map([] { return true; });
}

}  // namespace drover::agent
