// format() and formatlist(): the printf verbs of the language.
#include <algorithm>
#include <array>

#include "engine/hcl/characters.hpp"
#include "engine/hcl/function.hpp"
#include "engine/hcl/functions/number_text.hpp"

namespace drover::hcl {
namespace {

constexpr std::size_t width_max = 1000;

class Formatter {
public:
    Formatter(Arguments& arguments, std::string_view pattern, std::span<const Value> values)
        : arguments_{arguments}, pattern_{pattern}, values_{values} {}

    std::string run() {
        while (at_ < pattern_.size() && !arguments_.failed()) {
            if (pattern_[at_] != '%') {
                result_ += pattern_[at_++];
                continue;
            }
            ++at_;
            one();
            if (result_.size() > Value::weight_max) arguments_.too_large();
        }
        if (!numbered_ && next_ < values_.size()) arguments_.fail("has more values than verbs");
        return std::move(result_);
    }

private:
    char current() const { return at_ < pattern_.size() ? pattern_[at_] : '\0'; }

    std::size_t digits() {
        std::size_t value = 0;
        for (; current() >= '0' && current() <= '9'; ++at_) {
            value = std::min(value * 10 + static_cast<std::size_t>(current() - '0'), width_max + 1);
        }
        if (value > width_max) arguments_.fail(0, "has a width or precision beyond 1000");
        return value;
    }

    // `[2]` before the width or before the letter names a value.
    void read_index(Verb& verb) {
        if (current() != '[') return;
        ++at_;
        const std::size_t index = digits();
        if (current() != ']' || index == 0) arguments_.fail(0, "has a malformed %[n]");
        verb.argument = index - 1;
        numbered_ = true;
        ++at_;
    }

    Verb parse() {
        Verb verb;
        for (;; ++at_) {
            if (current() == '-')
                verb.minus = true;
            else if (current() == '+')
                verb.plus = true;
            else if (current() == ' ')
                verb.space = true;
            else if (current() == '0')
                verb.zero = true;
            else if (current() == '#')
                verb.alternate = true;
            else
                break;
        }
        read_index(verb);
        verb.width = digits();
        if (current() == '.') {
            ++at_;
            verb.precision = digits();
        }
        read_index(verb);
        if (at_ >= pattern_.size())
            arguments_.fail(0, "ends within a verb; write %% for a plain %");
        verb.letter = current();
        ++at_;
        return verb;
    }

    void one() {
        if (current() == '%') {
            ++at_;
            result_ += '%';
            return;
        }
        const Verb verb = parse();
        if (arguments_.failed()) return;
        const std::size_t index = verb.argument.value_or(next_);
        next_ = index + 1;
        if (index >= values_.size()) {
            arguments_.fail(0, "needs a value number " + std::to_string(index + 1));
            return;
        }
        // A pattern may read one value many times, and show little of it.
        const Value& value = values_[index];
        if (!arguments_.spend(value.weight() / 4 + 8 * (verb.width + verb.precision.value_or(0))))
            return;
        result_ += text_of(verb, value);
    }

    // As wide as was asked for, counted in characters.
    static std::string padded(const Verb& verb, const std::string& text) {
        std::string_view rest = text;
        const std::size_t size = character_count(take_characters(rest, verb.width));
        const std::string missing(verb.width > size ? verb.width - size : 0, verb.zero ? '0' : ' ');
        return verb.minus ? text + missing : missing + text;
    }

    std::string text_of(const Verb& verb, const Value& value) {
        if (verb.letter == 'v') return padded(verb, any_text(verb, value));
        if (verb.letter == 't') {
            const std::optional<bool> truth = to_boolean(value);
            if (!truth) return mismatch(verb, value);
            return *truth ? "true" : "false";
        }
        if (verb.letter == 's' || verb.letter == 'q') {
            const std::optional<std::string> text = to_string(value);
            if (!text) return mismatch(verb, value);
            const std::string cut = verb.precision ? shortened(*text, *verb.precision) : *text;
            return padded(verb, verb.letter == 'q' ? to_json(Value::string(cut)) : cut);
        }
        if (std::string_view{"bdoxXeEfgG"}.find(verb.letter) != std::string_view::npos) {
            return number_text(verb, value);
        }
        arguments_.fail(0, std::string{"has an unknown verb %"} + verb.letter);
        return {};
    }

    std::string number_text(const Verb& verb, const Value& value) {
        const std::optional<Number> number = to_number(value);
        if (!number) return mismatch(verb, value);
        if (std::string_view{"bdoxX"}.find(verb.letter) == std::string_view::npos) {
            return fraction_text(verb, number->decimal());
        }
        if (number->decimal().is_whole()) return integer_text(verb, number->decimal());
        std::string reason = "%d needs a whole number; use %f, or round it with floor()";
        reason[1] = verb.letter;
        arguments_.fail(std::move(reason));
        return {};
    }

    std::string any_text(const Verb& verb, const Value& value) {
        if (verb.alternate) return to_json(value);
        if (value.is_string()) return value.as_string();
        return value.is_number() ? general_text(value.as_number().decimal()) : to_json(value);
    }

    static std::string shortened(std::string_view text, std::size_t count) {
        return std::string{take_characters(text, count)};
    }

    std::string mismatch(const Verb& verb, const Value& value) {
        arguments_.fail(std::string{"%"} + verb.letter + " cannot show " +
                        std::string{describe(value)});
        return {};
    }

    Arguments& arguments_;
    std::string_view pattern_;
    std::span<const Value> values_;
    std::size_t at_ = 0;
    std::size_t next_ = 0;
    bool numbered_ = false;
    std::string result_{};
};

Value format(Arguments& arguments) {
    const std::string pattern = arguments.text(0);
    return Value::string(Formatter{arguments, pattern, arguments.from(1)}.run());
}

// formatlist(pattern, ...): every list argument gives one value per row, any other the same to all.
Value formatlist(Arguments& arguments) {
    const std::string pattern = arguments.text(0);
    std::optional<std::size_t> rows;
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        if (!arguments[i].is_list()) continue;
        const std::size_t count = arguments[i].as_list().size();
        if (rows && *rows != count)
            return arguments.fail(i, "has another length than the lists before");
        rows = count;
    }
    List results;
    std::size_t weight = 0;
    for (std::size_t row = 0; row < rows.value_or(1) && !arguments.failed(); ++row) {
        if (!arguments.spend(pattern.size() / 4 + arguments.size())) break;
        std::vector<Value> values;
        for (std::size_t i = 1; i < arguments.size(); ++i) {
            values.push_back(arguments[i].is_list() ? arguments[i].as_list()[row] : arguments[i]);
        }
        results.push_back(Value::string(Formatter{arguments, pattern, values}.run()));
        weight += results.back().weight();
        if (weight > Value::weight_max) return arguments.too_large();
    }
    return Value::list(std::move(results));
}

constexpr std::array table{
    Function{"format", 1, Function::any_count, format, true},
    Function{"formatlist", 1, Function::any_count, formatlist, true},
};

}  // namespace

std::span<const Function> format_functions() { return table; }

}  // namespace drover::hcl
