// The functions of the language, behind one table. A function sees its arguments, already
// evaluated, and the host's inputs; it has no other way to learn anything.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/hcl/hcl.hpp"

namespace drover::hcl {

// The arguments of one call, read by kind. The first mismatch is remembered and ends the call with
// an error, whatever the function returns; until then readers yield harmless defaults.
class Arguments {
public:
    Arguments(std::span<const Value> values, const EvaluationInputs& inputs,
              std::optional<Prng>& prng, std::function<bool(std::size_t)> spend)
        : values_{values}, inputs_{inputs}, prng_{prng}, spend_{std::move(spend)} {}

    [[nodiscard]] std::size_t size() const { return values_.size(); }
    const Value& operator[](std::size_t i) const { return values_[i]; }
    [[nodiscard]] std::span<const Value> from(std::size_t i) const { return values_.subspan(i); }

    std::string text(std::size_t i);
    Number number(std::size_t i);
    std::int64_t integer(std::size_t i);
    bool boolean(std::size_t i);
    const List& list(std::size_t i);
    const Object& object(std::size_t i);

    // Ends the call. Returns null, so that a function can `return arguments.fail(...)`.
    Value fail(std::size_t i, std::string message);
    Value fail(std::string message);
    Value need(HostNeed what);
    // Ends a call whose result has grown beyond Value::weight_max.
    Value too_large();
    // Pays for work that the sizes of arguments and result do not show, before it is done. False
    // ends the call: the budget is spent, the caller has cancelled, or the call has failed before.
    bool spend(std::size_t amount);
    // Pays for finding the characters of a text, which is slow outside of ASCII.
    bool spend_on_characters(std::string_view text);
    [[nodiscard]] bool failed() const { return error_.has_value(); }

    struct Failure {
        std::string message;
        std::optional<std::size_t> argument;
        std::optional<HostNeed> need;
        std::size_t wasted = 0;    // work that the budget has yet to pay for
        bool is_reported = false;  // by the evaluation, whose budget is spent
    };
    [[nodiscard]] const Failure& failure() const { return *error_; }
    [[nodiscard]] const EvaluationInputs& inputs() const { return inputs_; }
    [[nodiscard]] std::optional<Prng>& prng() { return prng_; }

private:
    std::span<const Value> values_;
    const EvaluationInputs& inputs_;
    std::optional<Prng>& prng_;
    std::function<bool(std::size_t)> spend_;
    std::optional<Failure> error_{};
};

struct Function {
    static constexpr std::size_t any_count = static_cast<std::size_t>(-1);

    std::string_view name;
    std::size_t count_min;
    std::size_t count_max;
    Value (*body)(Arguments&);
    bool takes_null = false;  // otherwise a null argument is an error
    // What a call takes of the evaluation's budget, where that is more than its result says.
    std::size_t (*price)(Arguments&) = nullptr;
};

// None if there is no function of that name.
[[nodiscard]] const Function* find_function(std::string_view name);
[[nodiscard]] std::vector<std::string> function_names();

// The groups that the table is made of; each is defined in a file of its own.
std::span<const Function> collection_functions();
std::span<const Function> set_functions();
std::span<const Function> string_functions();
std::span<const Function> format_functions();
std::span<const Function> numeric_functions();
std::span<const Function> encoding_functions();
std::span<const Function> csv_functions();
std::span<const Function> yaml_functions();
std::span<const Function> hash_functions();
std::span<const Function> secret_functions();
std::span<const Function> time_functions();
std::span<const Function> network_functions();
std::span<const Function> file_functions();

}  // namespace drover::hcl
