// What a restarted agent must still know of Consul and Vault: private JSON files in one folder.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::agent::external {

// A disk that fails is logged, and the agent goes on with what it has in memory.
class Records {
public:
    explicit Records(std::filesystem::path folder) : folder_{std::move(folder)} {}

    // `key` is any text.
    void save(const std::string& key, const schema::JsonValue& record) const;
    void remove(const std::string& key) const;
    // Null where there is none.
    [[nodiscard]] schema::JsonValue load(const std::string& key) const;
    [[nodiscard]] std::vector<schema::JsonValue> load_all() const;

private:
    [[nodiscard]] std::filesystem::path file_of(const std::string& key) const;

    std::filesystem::path folder_;
};

}  // namespace drover::agent::external
