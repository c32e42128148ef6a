// The files that `operator debug` collects. They are meant to be passed on, so all that goes into
// them loses its secrets first.
#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// Replaces the texts under names such as "SecretID" or "db_password", and all texts where users
// keep what they like: environments, templates, payloads and the configuration of drivers.
[[nodiscard]] schema::JsonValue without_secrets(schema::JsonValue json);
// Replaces the `known` secrets, and the user and password of URLs.
[[nodiscard]] std::string without_secrets(std::string words, const std::vector<std::string>& known);

// Several threads may add to it. A file ends at 256 MiB.
class DebugBundle {
public:
    // The folder exists and is empty.
    DebugBundle(std::filesystem::path folder, std::vector<std::string> secrets)
        : folder_{std::move(folder)}, secrets_{std::move(secrets)} {}

    // `name` is relative, as "cluster/members.json". Each appends to the file.
    void add_json(const std::string& name, schema::JsonValue json, bool pretty = true);
    void add_text(const std::string& name, std::string words);
    void add_bytes(const std::string& name, const std::string& bytes);

    // Writes index.json. Fails if anything could not be written.
    [[nodiscard]] Result<void> finish();
    // A new tar.gz file, whose entries lie in a folder called `top`.
    [[nodiscard]] Result<void> pack(const std::string& file, const std::string& top) const;

private:
    const std::filesystem::path folder_;
    const std::vector<std::string> secrets_;
    std::mutex mutex_;
    std::map<std::string, std::size_t> sizes_;
    std::optional<Error> error_;
};

}  // namespace drover::agent::cli
