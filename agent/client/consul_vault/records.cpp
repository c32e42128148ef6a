#include "agent/client/consul_vault/records.hpp"

#include "agent/crypto/digests.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent::external {
namespace {

schema::JsonValue record_in(const std::filesystem::path& file) {
    const auto text = io::read_file(file, 0, schema::JsonLimits{}.bytes);
    return schema::parse_json(text.value_or("")).value_or(schema::JsonValue{});
}

}  // namespace

std::filesystem::path Records::file_of(const std::string& key) const {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string name;
    for (const char byte : login::sha256_of(key))
        name += digits[static_cast<unsigned char>(byte) % digits.size()];
    return folder_ / (name + ".json");
}

Result<void> Records::save(const std::string& key, const schema::JsonValue& record) const {
    if (auto made = io::make_directories(folder_); !made) return made;
    return io::write_file_durably(file_of(key), schema::print_json(record));
}

void Records::remove(const std::string& key) const {
    std::error_code ignored;  // the record may never have been saved
    std::filesystem::remove(file_of(key), ignored);
}

std::vector<schema::JsonValue> Records::load_all() const {
    std::vector<schema::JsonValue> all;
    std::error_code ignored;  // the directory exists only after the first save
    for (const auto& entry : std::filesystem::directory_iterator{folder_, ignored}) {
        if (entry.path().extension() != ".json") continue;
        if (auto record = record_in(entry.path()); record.object())
            all.push_back(std::move(record));
    }
    return all;
}

}  // namespace drover::agent::external
