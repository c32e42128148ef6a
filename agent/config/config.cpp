#include "agent/config/config.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/consul_vault.hpp"
#include "agent/config/diff.hpp"
#include "agent/config/keys.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/os/topology.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"
#include "engine/hcl/encoding.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t file_size_max = 4 << 20;

// Dev mode is a server and a client in one agent, whatever a file says that others use as well.
void keep_dev_mode(Config& config) {
    if (!config.dev_mode) return;
    // Programs that write such files put 0 for what they leave out.
    if (config.server.bootstrap_expect == 0) config.server.bootstrap_expect = 1;
    if (!std::exchange(config.server.data_dir, {}).empty())
        config.warnings.emplace_back(
            "server.data_dir has no effect in dev mode, which keeps nothing");
    for (const auto& [block, enabled] : {std::pair{"server", &config.server.enabled},
                                         std::pair{"client", &config.client.enabled}}) {
        if (std::exchange(*enabled, true)) continue;
        config.warnings.push_back(std::string{block} +
                                  ".enabled = false has no effect in dev mode, which runs both a "
                                  "server and a client; leave -dev out for an agent without one");
    }
}

// The keys inside a block, with commas between them; empty where `path` is no block.
std::string keys_below(const std::string& path, const WrittenKeys& written) {
    const std::string prefix = path + ".";
    std::string names;
    for (auto one = written.lower_bound(prefix);
         one != written.end() && one->first.starts_with(prefix); ++one)
        names += (names.empty() ? "" : ", ") + one->first.substr(prefix.size());
    return names;
}

void warn_of_idle(Config& config, const std::vector<std::string>& idle,
                  const WrittenKeys& written) {
    for (const auto& key : idle) {
        std::string text =
            "configuration key " + key + " is accepted but has no effect in this release";
        if (is_enterprise_key(key)) text += "; it belongs to Nomad Enterprise";
        if (key.starts_with("plugin") && key.find("nomad-driver-") != std::string::npos)
            text += ", unless a program in plugin_dir replaces the built-in driver";
        if (const std::string inner = keys_below(key, written); !inner.empty())
            text += "; it holds " + inner;
        config.warnings.push_back(std::move(text));
    }
}

Result<void> merge_file(Config& config, const std::string& path) {
    const auto text = io::read_whole_file(path, file_size_max);
    if (!text) return tl::unexpected{text.error()};
    const auto readable = hcl::utf8_text(*text);
    if (!readable) return fail(Errc::invalid_argument, path + ": " + readable.error());
    return merge_text(config, path, *readable);
}

// Emacs puts a link ".#NAME" beside a file that it edits.
bool is_configuration_file(const fs::directory_entry& entry) {
    std::error_code error;
    const std::string name = entry.path().filename().string();
    return (name.ends_with(".hcl") || name.ends_with(".json")) && !name.starts_with(".#") &&
           !entry.is_directory(error);
}

Result<void> check_server(const ServerBlock& server) {
    const auto refuse = [](const std::string& message) {
        return fail(Errc::invalid_argument, "server." + message);
    };
    if (server.raft_protocol != 2 && server.raft_protocol != 3) {
        return refuse("raft_protocol " + std::to_string(server.raft_protocol) +
                      ": 2 and 3 are supported");
    }
    if (!server.data_dir.empty() && !os::is_absolute(server.data_dir))
        return refuse("data_dir \"" + server.data_dir + "\": must be an absolute path");
    if (server.job_default_priority > server.job_max_priority) {
        return refuse("job_default_priority " + std::to_string(server.job_default_priority) +
                      ": must not be above job_max_priority, which is " +
                      std::to_string(server.job_max_priority));
    }
    return {};
}

}  // namespace

Config dev_config() {
    Config config;
    config.dev_mode = true;
    config.bind_addr = "127.0.0.1";
    config.log_level = "DEBUG";
    config.enable_debug = true;
    config.server.enabled = true;
    config.server.bootstrap_expect = 1;
    config.client.enabled = true;
    config.client.gc_disk_usage_threshold = config.client.gc_inode_usage_threshold = 99;
    config.client.drivers["raw_exec"]["enabled"] = true;
    return config;
}

Result<void> merge_text(Config& config, const std::string& name, std::string_view text) {
    return read_config_text(name, text, [&](ConfigBlock& root) {
        const WrittenKeys written = keys_of(root.values());
        std::vector<std::string> idle;
        read_configuration(root, config, idle);
        keep_dev_mode(config);
        warn_of_idle(config, idle, written);
        add_keys(config.written, written);
        config.files.push_back(name);
    });
}

Result<void> merge_path(Config& config, const std::string& path) {
    std::error_code error;
    if (!fs::is_directory(path, error)) return merge_file(config, path);
    std::vector<std::string> files;
    for (const auto& entry : fs::directory_iterator{path, error}) {
        if (is_configuration_file(entry)) files.push_back(entry.path().string());
    }
    if (error) return fail(Errc::invalid_argument, path + ": cannot be listed: " + error.message());
    if (files.empty())
        config.warnings.push_back("No configuration loaded from " + path +
                                  ": it holds no file that ends in .hcl or .json");
    std::sort(files.begin(), files.end());
    for (const auto& file : files) {
        if (auto merged = merge_file(config, file); !merged) return merged;
    }
    return {};
}

Result<void> check(const Config& config) {
    const auto refuse = [](const std::string& message) {
        return fail(Errc::invalid_argument, message);
    };
    if (!config.server.enabled && !config.client.enabled) {
        return refuse(
            "Must specify either server, client or dev mode for the agent: -server, -client, or "
            "-dev to try things.");
    }
    if (config.client.enabled && !os::runs_tasks) {
        return refuse(
            "client.enabled (also set by -client and -dev): a node needs Linux or Windows; start "
            "a server with -server, and run its nodes elsewhere");
    }
    if (!config.dev_mode && config.data_dir.empty())
        return refuse("Must specify \"data_dir\" for the agent.");
    if (!config.data_dir.empty() && !os::is_absolute(config.data_dir)) {
        return refuse("data_dir \"" + config.data_dir + "\": must be an absolute path");
    }
    if (config.flight_recorder.enabled && config.flight_recorder.public_key_file.empty()) {
        return refuse(
            "flight_recorder.public_key_file is missing; create a key pair with `drover operator "
            "flight-recorder keygen`");
    }
    if (config.region.empty() || config.region.find('*') != std::string::npos) {
        return refuse("region \"" + config.region + "\": must be a name without *");
    }
    if (auto kept = check_security(config.security); !kept) return kept;
    if (auto fine = check_log(config.log_level, config.log_outputs); !fine) return fine;
    const ServerBlock& server = config.server;
    if (auto fine = check_server(server); !fine) return fine;
    if (config.takes_over && config.dev_mode)
        return refuse("take_over: a dev agent keeps nothing; leave out -dev");
    if (!server.enabled && config.needs_consul() && !external::joins_through_consul(config)) {
        return refuse(
            "client.servers is empty: name at least one server, such as \"10.0.0.1:4647\"");
    }
    for (const auto& [key, cores] :
         {std::pair{"reserved.cores", &config.client.reserved_cores},
          std::pair{"reservable_cores", &config.client.reservable_cores}}) {
        if (drivers::parse_cores(*cores)) continue;
        return refuse("client." + std::string{key} + " \"" + *cores +
                      "\": must be a list of cores such as \"0-1,4\"");
    }
    for (const auto& [name, options] : config.client.drivers) {
        if (auto fine = drivers::find_driver_kind(name)->check(options); !fine) return fine;
    }
    if (auto fine = network::check_networks(config.client.network); !fine) return fine;
    if (config.client.enabled || config.needs_consul()) {
        if (auto fine = external::usable_clusters(config); !fine)
            return tl::unexpected{fine.error()};
    }
    const std::string& family = config.client.preferred_address_family;
    if (!family.empty() && family != "ipv4" && family != "ipv6")
        return refuse("client.preferred_address_family \"" + family + "\": write ipv4 or ipv6");
    if (config.client.min_dynamic_port > config.client.max_dynamic_port) {
        return refuse("client.min_dynamic_port is above client.max_dynamic_port");
    }
    return {};
}

}  // namespace drover::agent
