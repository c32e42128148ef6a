#include "drivers/shared/container/files/name_files.hpp"

#include <sstream>

#include "engine/base/strings.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t name_file_size_max = 1U << 20U;

std::string with_hosts(std::string text, const NameFiles& files) {
    if (!text.empty() && text.back() != '\n') text += '\n';
    for (const auto& [name, address] : files.hosts) text += address + " " + name + "\n";
    return text;
}

std::string resolver_line(const std::string& keyword, const std::vector<std::string>& values) {
    return values.empty() ? "" : keyword + " " + joined(values, " ") + "\n";
}

std::string with_resolvers(const std::string& text, const NameFiles& files) {
    std::string kept;
    std::istringstream lines{text};
    for (std::string line; std::getline(lines, line);) {
        const bool replaced = (line.starts_with("nameserver") && !files.servers.empty()) ||
                              (line.starts_with("search") && !files.searches.empty()) ||
                              (line.starts_with("options") && !files.options.empty());
        if (!replaced) kept += line + "\n";
    }
    for (const std::string& server : files.servers) kept += "nameserver " + server + "\n";
    return kept + resolver_line("search", files.searches) + resolver_line("options", files.options);
}

template <class Change>
Result<void> write_copy(std::string& path, const std::string& folder, const char* name,
                        Change change) {
    const auto text = read_file(path, name_file_size_max);
    if (!text) return tl::unexpected{text.error()};
    path = folder + "/" + name;
    return replace_file(folder, name, change(*text), Durability::process_crash, readable_file);
}

}  // namespace

Result<void> write_name_files(NameFiles& files, const std::string& folder) {
    if (!files.hosts.empty()) {
        auto written = write_copy(files.hosts_file, folder, "hosts",
                                  [&](const std::string& text) { return with_hosts(text, files); });
        if (!written) return written;
    }
    if (files.servers.empty() && files.searches.empty() && files.options.empty()) return {};
    return write_copy(files.resolv_conf, folder, "resolv.conf",
                      [&](const std::string& text) { return with_resolvers(text, files); });
}

}  // namespace drover::drivers
