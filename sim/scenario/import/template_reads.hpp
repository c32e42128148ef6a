// What a template reads. In an import, a list of these reads takes the place of its text.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace drover::schema {
class Template;
}

namespace drover::sim {

// An import registers the services of Consul in its own catalog, with this tag.
inline constexpr const char* consul_tag = "simulated-consul";

struct ServiceRead {
    // `usual` hides the failing instances, unless all fail.
    enum class Health : std::uint8_t { usual, passing, failing, any };

    std::string namespace_, name;
    bool is_in_consul{};
    std::string tag{};
    Health health{};
    std::uint32_t chosen{};  // so many instances, by the allocation's ID; 0 stands for all
    friend auto operator<=>(const ServiceRead&, const ServiceRead&) = default;
};

struct VariableRead {
    // Whether the template waits for a variable that does not exist. A branch may skip the read.
    enum class Waits : std::uint8_t { never, maybe, always };

    std::string namespace_, path;
    Waits waits{};
    bool is_missing{};  // only an import sets it
    friend auto operator<=>(const VariableRead&, const VariableRead&) = default;
};

struct TemplateReads {
    std::set<ServiceRead> services;
    std::set<VariableRead> variables;
    bool has_unknown_services{};  // it computes a name, lists all services, or comes from a file
    bool has_other_data{};        // Vault, the keys of Consul, files, or a computed variable
};

// Accepts the template of a job in that namespace, or of an import. The result holds no literal
// but the names and paths that the functions for services and variables get.
[[nodiscard]] TemplateReads reads_of(const schema::Template& block, const std::string& namespace_);

[[nodiscard]] std::string imported_text(const TemplateReads& reads);
[[nodiscard]] bool has_imported_text(const schema::Template& block);

}  // namespace drover::sim
