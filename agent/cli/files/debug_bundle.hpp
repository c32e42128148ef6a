// Writes the files that `operator debug` collects. Users share these bundles, so secrets are
// redacted before anything is written.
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

// Redacts the strings under keys such as "SecretID" or "db_password". Also redacts free-form user
// data: environments, templates, payloads and driver configuration.
[[nodiscard]] schema::JsonValue without_secrets(schema::JsonValue json);
// Redacts each secret in `known`, and the credentials and query strings of URLs.
[[nodiscard]] std::string without_secrets(std::string words, const std::vector<std::string>& known);

// The add functions are thread-safe. A file stops growing at 256 MiB.
class DebugBundle {
public:
    // `folder` must exist and be empty.
    DebugBundle(std::filesystem::path folder, std::vector<std::string> secrets)
        : folder_{std::move(folder)}, secrets_{std::move(secrets)} {}

    // Each function appends to the file `name`, a relative path such as "cluster/members.json".
    void add_json(const std::string& name, schema::JsonValue json, bool pretty = true);
    void add_text(const std::string& name, std::string words);
    void add_bytes(const std::string& name, const std::string& bytes);

    // Writes index.json. Fails if any write to the bundle has failed.
    [[nodiscard]] Result<void> finish();
    // Creates the tar.gz archive `file`, with all entries under the directory `top`.
    [[nodiscard]] Result<void> pack(const std::string& file, const std::string& top) const;

private:
    const std::filesystem::path folder_;
    const std::vector<std::string> secrets_;
    std::mutex mutex_;
    std::map<std::string, std::size_t> sizes_;
    std::optional<Error> error_;
};

}  // namespace drover::agent::cli
