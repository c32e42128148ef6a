// bcrypt() and rsadecrypt(). The host supplies the cryptography; the engine links no crypto
// library.
#include <algorithm>
#include <array>

#include "engine/base/base64.hpp"
#include "engine/hcl/function.hpp"
#include "engine/hcl/functions/digest.hpp"

namespace drover::hcl {
namespace {

constexpr std::int64_t usual_cost = 10;
constexpr std::int64_t cost_min = 4;
constexpr std::int64_t cost_max = 14;  // takes about a second; each increment doubles the time

std::int64_t cost_of(Arguments& arguments) {
    return arguments.size() > 1 ? arguments.integer(1) : usual_cost;
}

// Twenty hashes at the default cost use up the budget of one evaluation.
std::size_t price_of_bcrypt(Arguments& arguments) {
    const std::int64_t cost = std::clamp(cost_of(arguments), cost_min, cost_max);
    return std::size_t{2048} << static_cast<unsigned>(cost);
}

Value bcrypt(Arguments& arguments) {
    const PasswordHasher hash = arguments.inputs().hash_password;
    if (hash == nullptr) return arguments.fail("is not available here: the host hashes nothing");
    const std::int64_t cost = cost_of(arguments);
    if (arguments.failed()) return {};
    if (cost < cost_min || cost > cost_max) {
        return arguments.fail(1, "must be from " + std::to_string(cost_min) + " to " +
                                     std::to_string(cost_max) + "; it is " + std::to_string(cost));
    }
    auto text = hash(arguments.text(0), static_cast<int>(cost));
    if (!text) return arguments.fail(0, text.error());
    return Value::string(std::move(*text));
}

std::size_t price_of_decryption(Arguments&) { return std::size_t{64} << 10; }

Value rsadecrypt(Arguments& arguments) {
    const Decryptor decrypt = arguments.inputs().decrypt;
    if (decrypt == nullptr) return arguments.fail("is not available here: the host has no RSA");
    const auto encrypted = base64_decoded(arguments.text(0));
    if (!encrypted) return arguments.fail(0, encrypted.error());
    auto text = decrypt(*encrypted, arguments.text(1));
    if (!text) return arguments.fail(text.error());
    return Value::string(std::move(*text));
}

constexpr std::array secret_table{
    Function{"bcrypt", 1, 2, bcrypt, false, price_of_bcrypt},
    Function{"rsadecrypt", 2, 2, rsadecrypt, false, price_of_decryption},
};

}  // namespace

std::span<const Function> secret_functions() { return secret_table; }

}  // namespace drover::hcl
