#include "agent/client/network/available.hpp"

#include <unistd.h>

#include <filesystem>
#include <sstream>

#include "agent/client/network/cni_lists.hpp"
#include "agent/client/network/networks.hpp"
#include "io/runtime/background.hpp"

namespace drover::network {
namespace {

// Maps each plugin name to its file. If a name occurs twice, the earlier directory wins.
std::map<std::string, std::string> plugin_files(const std::string& path) {
    std::map<std::string, std::string> files;
    for (const auto& folder : folders_in(path)) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
            const std::string file = entry.path().string();
            if (entry.is_regular_file(error) && ::access(file.c_str(), X_OK) == 0)
                files.emplace(entry.path().filename().string(), file);
        }
    }
    return files;
}

bool has_iptables() { return find_plugin(folders_in(system_folders), "iptables").has_value(); }

bool can_bridge(const std::string& plugin_path, AvailableNetworks& offers) {
    const auto plugins = plugin_files(plugin_path);
    std::string missing;
    for (const char* const name : {"bridge", "firewall", "host-local", "portmap"}) {
        if (!plugins.contains(name)) missing += std::string{missing.empty() ? "" : ", "} + name;
    }
    // Without the bridge plugin the operator does not expect bridge networking, so no problem is
    // reported.
    if (!plugins.contains("bridge")) return false;
    if (!missing.empty()) offers.problems.push_back("network plugins are missing: " + missing);
    if (missing.empty() && !has_iptables())
        offers.problems.emplace_back("iptables is missing, which the plugins need; install it");
    return missing.empty() && has_iptables();
}

bool is_version(std::string_view word) {
    return !word.empty() && word.front() >= '0' && word.front() <= '9' && word.contains('.');
}

}  // namespace

std::string version_in(std::string_view description) {
    std::istringstream lines{std::string{description}};
    std::string newest;
    for (std::string line; std::getline(lines, line);) {
        const bool protocols = line.contains("protocol");
        std::istringstream words{line};
        for (std::string word; words >> word;) {
            if (word.front() == 'v') word.erase(0, 1);
            while (!word.empty() && word.back() == ',') word.pop_back();
            if (!is_version(word)) continue;
            if (!protocols) return word;
            newest = word;
        }
    }
    return newest;
}

AvailableNetworks find_available_networks(const NetworkOptions& options) {
    AvailableNetworks offers;
    auto lists = read_lists(options.list_folder);
    offers.problems = std::move(lists.problems);
    if (::geteuid() != 0) return offers;
    if (can_bridge(options.plugin_path, offers)) {
        offers.attributes["nomad.bridge.hairpin_mode"] = options.bridge.hairpin ? "true" : "false";
        offers.modes.emplace_back("bridge");
    }
    for (const auto& [name, list] : lists.sound) offers.modes.push_back("cni/" + name);
    return offers;
}

PluginVersions ask_plugins(const std::string& plugin_path, const std::set<std::string>& only,
                           Duration timeout) {
    // The plugins run concurrently, because there may be about twenty of them.
    std::map<std::string, io::BackgroundCall<Result<std::string>>> probes;
    for (const auto& [name, file] : plugin_files(plugin_path)) {
        if (!only.empty() && !only.contains(name)) continue;
        probes.try_emplace(name, [path = file, timeout] { return describe_plugin(path, timeout); });
    }
    PluginVersions found;
    for (auto& [name, answer] : probes) {
        const auto description = answer.get();
        if (description) {
            if (std::string version = version_in(*description); !version.empty())
                found.attributes["plugins.cni.version." + name] = std::move(version);
        } else if (const Errc code = description.error().code;
                   code == Errc::timed_out || code == Errc::overloaded) {
            found.unanswered[name] = description.error().message;
        }
    }
    return found;
}

}  // namespace drover::network
