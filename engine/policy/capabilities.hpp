// The capabilities that a policy rule can grant (one enum for each kind of rule), and sets of them.
// Their spellings in policy text are in vocabulary.hpp. See nomad-semantics 6.2.
#pragma once

#include <cstdint>
#include <initializer_list>

namespace drover::acl {

// Resources whose access is granted as a whole, not by name.
enum class Scope : std::uint8_t {
#define SCOPE(name, word) name,
#include "engine/policy/scopes.def"
#undef SCOPE
};

enum class NamespaceCapability : std::uint8_t {
#define CAPABILITY(name, word) name,
#include "engine/policy/namespace_capabilities.def"
#undef CAPABILITY
};

enum class VariableCapability : std::uint8_t { deny, list, read, write, destroy };

enum class NodePoolCapability : std::uint8_t { deny, read, write, remove };

enum class HostVolumeCapability : std::uint8_t { deny, mount_readonly, mount_readwrite };

enum class OperatorCapability : std::uint8_t {
    deny,
    snapshot_save,
    license_read,
    keyring_read,
    keyring_rotate,
    keyring_delete,
};

// The capabilities granted by one rule or by several merged rules. `deny` overrides all others.
template <class Capability>
class Capabilities {
public:
    constexpr Capabilities() = default;
    constexpr Capabilities(std::initializer_list<Capability> members) {
        for (const Capability member : members) bits_ |= bit(member);
        settle();
    }

    [[nodiscard]] constexpr bool allows(Capability one) const {
        return !is_denied() && (bits_ & bit(one)) != 0;
    }
    [[nodiscard]] constexpr bool allows_anything() const { return bits_ != 0 && !is_denied(); }
    [[nodiscard]] constexpr bool is_denied() const { return (bits_ & bit(Capability::deny)) != 0; }
    [[nodiscard]] constexpr bool includes(Capabilities others) const {
        return (others.bits_ & ~bits_) == 0;
    }

    constexpr Capabilities& operator|=(Capabilities others) {
        bits_ |= others.bits_;
        settle();
        return *this;
    }
    friend constexpr bool operator==(Capabilities, Capabilities) = default;

private:
    static constexpr std::uint64_t bit(Capability one) {
        return std::uint64_t{1} << static_cast<unsigned>(one);
    }
    constexpr void settle() {
        if (is_denied()) bits_ = bit(Capability::deny);
    }

    std::uint64_t bits_ = 0;
};

}  // namespace drover::acl
