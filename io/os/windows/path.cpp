#include "io/os/path.hpp"

#include "io/os/windows/win32.hpp"

#include <shlwapi.h>

#include <algorithm>
#include <cctype>

#include "io/os/process.hpp"

namespace drover::os {
namespace {

// "nul", "COM1.txt" and "aux .c" are devices in every folder.
bool names_device(std::string_view name) {
    std::string stem{name.substr(0, name.find('.'))};
    stem.erase(stem.find_last_not_of(' ') + 1);
    for (char& letter : stem)
        letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    if (stem.starts_with("COM") || stem.starts_with("LPT")) {
        const std::string number = stem.substr(3);
        return (number.size() == 1 && number >= "0" && number <= "9") || number == "¹" ||
               number == "²" || number == "³";
    }
    return stem == "CON" || stem == "PRN" || stem == "AUX" || stem == "NUL" || stem == "CONIN$" ||
           stem == "CONOUT$";
}

}  // namespace

bool is_absolute(std::string_view path) {
    const std::string start = with_slashes(std::string{path.substr(0, 3)});
    return start.starts_with("//") || (start.size() == 3 && start.ends_with(":/") &&
                                       std::isalpha(static_cast<unsigned char>(start[0])) != 0);
}

std::string with_slashes(std::string path) {
    std::ranges::replace(path, '\\', '/');
    return path;
}

bool is_reserved_name(std::string_view name) {
    if (name == "." || name == "..") return false;
    return name.find_first_of(R"(\:*?"<>|)") != std::string_view::npos ||
           std::ranges::any_of(name, [](unsigned char one) { return one < ' '; }) ||
           name.ends_with('.') || name.ends_with(' ') || names_device(name);
}

bool matches_glob(const std::string& glob, const std::string& name) {
    return !glob.empty() && ::PathMatchSpecW(to_utf16(name).c_str(), to_utf16(glob).c_str());
}

// Windows has no such database, so the package brings one.
std::string time_zone_folder() {
    const std::string program = own_program();
    return program.substr(0, program.rfind('/')) + "/zoneinfo";
}

std::string network_file(const std::string& name) {
    return system_folder() + "/drivers/etc/" + name;
}

}  // namespace drover::os
