// One block of a configuration file, read key by key: every key asked for counts as known, and what
// is left over is an error. Errors carry file, line and column where the file is HCL, and the path
// of the key always. Thrown inside the readers of files only, which turn them into a Result.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/hcl/hcl.hpp"

namespace drover::agent {

struct ConfigError {
    std::string message;
};

// A key that a reader asked for.
struct KnownKey {
    std::string path;      // "server.heartbeat_grace"
    std::string type{};    // as the manual calls it; empty for one without effect
    std::string preset{};  // what holds where the key is absent; may be empty
    bool has_effect{true};
};

// What errors need to know of the file.
struct ConfigSource {
    std::string name;
    const hcl::File* file{};  // null for JSON
    // Not null: readers are asked what they know. Every block is there, and is empty, and each key
    // that they ask for is noted here.
    std::vector<KnownKey>* known{};
};

// As hcl::to_text, but without lines of the file that may hold a secret: errors get into the log.
[[nodiscard]] std::string config_error_text(hcl::Diagnostics errors);

class ConfigBlock {
public:
    ConfigBlock(const ConfigSource& source, std::vector<std::string> path, hcl::Object values);

    // Each leaves `target` alone where the key is absent.
    void read(std::string_view key, std::string& target);
    void read(std::string_view key, bool& target);
    void read(std::string_view key, std::optional<bool>& target);
    void read(std::string_view key, Duration& target);
    void read(std::string_view key, double& target);
    void read(std::string_view key, std::vector<std::string>& target);
    void read(std::string_view key, std::map<std::string, std::string>& target);
    template <class Integer>
    void read_number(std::string_view key, Integer& target, std::int64_t low, std::int64_t high) {
        note(key, "number", std::to_string(target));
        if (const auto value = number(key, low, high)) target = static_cast<Integer>(*value);
    }

    // The blocks of this type; several are merged, as in Nomad.
    [[nodiscard]] std::optional<ConfigBlock> block(std::string_view key);
    // The blocks of this type, each by itself.
    [[nodiscard]] std::vector<ConfigBlock> blocks(std::string_view key);
    [[nodiscard]] bool has(std::string_view key) { return take(key) != nullptr; }
    // The labelled blocks of this type, by label.
    [[nodiscard]] std::vector<std::pair<std::string, ConfigBlock>> labelled(std::string_view key);
    // Keys that are known and do nothing yet; those that are set are added to `set`.
    void accept(const std::vector<std::string_view>& keys, std::vector<std::string>& set);

    [[nodiscard]] const hcl::Object& values() const { return values_; }
    [[nodiscard]] bool only_lists_keys() const { return source_->known != nullptr; }
    // Every key that nobody asked for is an error.
    void finish() const;
    [[noreturn]] void refuse(std::string_view key, const std::string& message) const;

private:
    [[nodiscard]] const hcl::Value* take(std::string_view key);
    void note(std::string_view key, std::string_view type, std::string preset);
    [[nodiscard]] std::optional<std::string> text(std::string_view key);
    [[nodiscard]] std::optional<std::int64_t> number(std::string_view key, std::int64_t low,
                                                     std::int64_t high);
    [[nodiscard]] std::string path_of(std::string_view key) const;

    const ConfigSource* source_;
    std::vector<std::string> path_;
    hcl::Object values_;
    std::set<std::string, std::less<>> known_;
};

// Parses HCL or JSON, and passes the top level to `read`, which may throw a ConfigError.
[[nodiscard]] Result<void> read_config_text(const std::string& name, std::string_view text,
                                            const std::function<void(ConfigBlock&)>& read);

}  // namespace drover::agent
