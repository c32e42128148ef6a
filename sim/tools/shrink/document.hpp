// A scenario file as a tree that can be copied and edited. A YAML::Node shares its children with
// its copies, so it cannot hold a candidate beside the original.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace drover::sim {

struct Document {
    enum class Kind : std::uint8_t { scalar, list, map };

    // The text must be a valid scenario, or a part of one.
    [[nodiscard]] static Document parse(const std::string& yaml);
    [[nodiscard]] std::string yaml() const;

    // Returns null if the map has no such key.
    [[nodiscard]] Document* find(std::string_view name);
    [[nodiscard]] const Document* find(std::string_view name) const;
    // Returns the scalar under a key, or an empty text.
    [[nodiscard]] std::string_view text(std::string_view name) const;
    // Returns the value of a key, and adds the key if it is missing.
    Document& at(const std::string& name, Kind kind_if_new = Kind::scalar);
    void erase(std::string_view name);
    // Counts the items of all lists with this key, at any depth.
    [[nodiscard]] std::size_t count_items(std::string_view name) const;

    Kind kind{};
    std::string key{};  // in the parent, if that is a map
    std::string value{};
    std::vector<Document> children{};
};

}  // namespace drover::sim
