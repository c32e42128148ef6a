// Stores the Consul and Vault state that must survive an agent restart, as private JSON files in
// one directory.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::agent::external {

class Records {
public:
    explicit Records(std::filesystem::path folder) : folder_{std::move(folder)} {}

    // `key` may be any string, because the file name is a hash of it.
    [[nodiscard]] Result<void> save(const std::string& key, const schema::JsonValue& record) const;
    void remove(const std::string& key) const;
    [[nodiscard]] std::vector<schema::JsonValue> load_all() const;

private:
    [[nodiscard]] std::filesystem::path file_of(const std::string& key) const;

    std::filesystem::path folder_;
};

}  // namespace drover::agent::external
