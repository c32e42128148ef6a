#include "sim/scenario/predicate.hpp"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "engine/base/duration.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"

namespace drover::sim {

struct Predicate::Expression {
    enum class Kind : std::uint8_t {
        number,
        duration,
        fact,
        sum,
        negation,
        conjunction,
        disjunction,
        comparison
    };
    Kind kind{};
    std::int64_t number{};
    const FactForm* form{};
    std::string name;  // of the fact, or the comparison's operator
    std::string argument;
    std::shared_ptr<const Expression> left, right;

    [[nodiscard]] std::int64_t value(const Facts& facts) const {
        switch (kind) {
            case Kind::number:
            case Kind::duration:
                return number;
            case Kind::sum:  // unsigned, so that huge numbers wrap around
                return static_cast<std::int64_t>(static_cast<std::uint64_t>(left->value(facts)) +
                                                 static_cast<std::uint64_t>(right->value(facts)));
            case Kind::fact:
                return facts.fact(name, argument);
            case Kind::negation:
                return left->value(facts) == 0 ? 1 : 0;
            case Kind::conjunction:
                return left->value(facts) != 0 && right->value(facts) != 0 ? 1 : 0;
            case Kind::disjunction:
                return left->value(facts) != 0 || right->value(facts) != 0 ? 1 : 0;
            case Kind::comparison:
                return compare(left->value(facts), right->value(facts)) ? 1 : 0;
        }
        return 0;
    }

    [[nodiscard]] bool is_time() const {
        return kind == Kind::duration || name == "time" || (kind == Kind::sum && left->is_time());
    }

    void each_fact(const Visit& visit) const {
        if (form != nullptr) visit(*form, argument);
        if (left) left->each_fact(visit);
        if (right) right->each_fact(visit);
    }

    [[nodiscard]] bool compare(std::int64_t a, std::int64_t b) const {
        const std::string_view symbol = name;
        if (symbol == "==") return a == b;
        if (symbol == "!=") return a != b;
        if (symbol == "<=") return a <= b;
        if (symbol == ">=") return a >= b;
        if (symbol == "<") return a < b;
        return a > b;
    }
};

namespace {

using Expression = Predicate::Expression;
using Node = std::shared_ptr<const Expression>;

constexpr std::size_t text_size_max = 4096;
constexpr std::string_view mixed_units = "only time takes a duration, and it needs one: time > 90s";

class Parser {
public:
    explicit Parser(std::string_view text) : text_{text} {}

    Result<Node> parse() {
        auto root = disjunction(0);
        if (!root) return root;
        skip_spaces();
        if (at_ != text_.size())
            return refuse("unexpected text; the operators are && || ! == != < <= > >= and +");
        return root;
    }

private:
    tl::unexpected<Error> refuse(std::string_view what) const {
        return fail(Errc::invalid_argument, "condition \"" + std::string{text_.substr(0, 120)} +
                                                "\": at character " + std::to_string(at_ + 1) +
                                                ": " + std::string{what});
    }
    void skip_spaces() {
        while (at_ < text_.size() && text_[at_] == ' ') ++at_;
    }
    bool take(std::string_view token) {
        skip_spaces();
        if (!text_.substr(at_).starts_with(token)) return false;
        at_ += token.size();
        return true;
    }
    static Node make(Expression expression) {
        return std::make_shared<const Expression>(std::move(expression));
    }

    Result<Node> disjunction(int depth) {
        auto left = conjunction(depth);
        while (left && take("||")) {
            auto right = conjunction(depth);
            if (!right) return right;
            left = make({Expression::Kind::disjunction, 0, {}, {}, {}, *left, *right});
        }
        return left;
    }
    Result<Node> conjunction(int depth) {
        auto left = comparison(depth);
        while (left && take("&&")) {
            auto right = comparison(depth);
            if (!right) return right;
            left = make({Expression::Kind::conjunction, 0, {}, {}, {}, *left, *right});
        }
        return left;
    }
    Result<Node> comparison(int depth) {
        auto left = sum(depth);
        if (!left) return left;
        for (const std::string_view symbol : {"==", "!=", "<=", ">=", "<", ">"}) {
            if (!take(symbol)) continue;
            auto right = sum(depth);
            if (!right) return right;
            if ((*left)->is_time() != (*right)->is_time()) return refuse(mixed_units);
            return make(
                {Expression::Kind::comparison, 0, {}, std::string{symbol}, {}, *left, *right});
        }
        return left;
    }
    Result<Node> sum(int depth) {
        auto left = primary(depth);
        while (left && take("+")) {
            auto right = primary(depth);
            if (!right) return right;
            if ((*left)->is_time() != (*right)->is_time()) return refuse(mixed_units);
            left = make({Expression::Kind::sum, 0, {}, {}, {}, *left, *right});
        }
        return left;
    }
    Result<Node> primary(int depth) {
        if (depth > 32) return refuse("nested too deeply");
        if (take("(")) {
            auto inside = disjunction(depth + 1);
            if (inside && !take(")")) return refuse("a closing parenthesis is missing");
            return inside;
        }
        if (!text_.substr(at_).starts_with("!=") && take("!")) {
            auto inside = primary(depth + 1);
            if (!inside) return inside;
            return make({Expression::Kind::negation, 0, {}, {}, {}, *inside, nullptr});
        }
        skip_spaces();
        if (at_ < text_.size() && text_[at_] >= '0' && text_[at_] <= '9') return number();
        return fact();
    }
    Result<Node> number() {
        std::int64_t value = 0;
        const char* const end = text_.data() + text_.size();
        const auto [stop, error] = std::from_chars(text_.data() + at_, end, value);
        if (error != std::errc{}) return refuse("a number that is too large");
        if (stop != end && is_word(*stop)) return duration();
        at_ = static_cast<std::size_t>(stop - text_.data());
        return make({Expression::Kind::number, value, {}, {}, {}, nullptr, nullptr});
    }
    Result<Node> duration() {
        const std::size_t begin = at_;
        while (at_ < text_.size() && is_word(text_[at_])) ++at_;
        const auto time = sim::parse_duration(text_.substr(begin, at_ - begin));
        if (!time) return refuse(time.error().message);
        return make({Expression::Kind::duration, time->count(), {}, {}, {}, nullptr, nullptr});
    }
    Result<Node> fact() {
        const std::size_t begin = at_;
        while (at_ < text_.size() && is_word(text_[at_])) ++at_;
        std::string name{text_.substr(begin, at_ - begin)};
        std::string argument;
        bool has_argument = false;
        if (at_ < text_.size() && text_[at_] == '(') {
            const auto close = text_.find(')', at_);
            if (close == std::string_view::npos) return refuse("a closing parenthesis is missing");
            argument = text_.substr(at_ + 1, close - at_ - 1);
            has_argument = true;
            at_ = close + 1;
        }
        // "server(2).applied" is another spelling of "server.applied(2)".
        if (has_argument && at_ < text_.size() && text_[at_] == '.') {
            const std::size_t member = at_;
            ++at_;
            while (at_ < text_.size() && is_word(text_[at_])) ++at_;
            name += text_.substr(member, at_ - member);
        }
        return known_fact(std::move(name), std::move(argument), has_argument, begin);
    }
    Result<Node> known_fact(std::string name, std::string argument, bool has_argument,
                            std::size_t begin) {
        const auto* const form =
            std::find_if(fact_forms.begin(), fact_forms.end(),
                         [&](const FactForm& one) { return one.name == name; });
        if (form == fact_forms.end()) {
            at_ = begin;
            if (name.empty()) return refuse("write a number, or a name such as leader");
            if (name == "not") return refuse("write ! for \"not\"");
            if (name.starts_with(step_mark)) return refuse("write mark(" + name + ")");
            return refuse("unknown name \"" + name + "\"" + suggest(name, known_names()));
        }
        const bool needs_argument = form->about != FactArgument::nothing;
        if (needs_argument != (has_argument && !argument.empty())) {
            at_ = begin;
            const char* const example = form->about == FactArgument::job ? "(JOB)" : "(...)";
            return refuse(
                "\"" + name +
                (needs_argument ? "\" needs an argument in parentheses, as in " + name + example
                                : "\" takes no argument"));
        }
        return make({Expression::Kind::fact, 0, form, std::move(name), std::move(argument), nullptr,
                     nullptr});
    }
    static bool is_word(char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '_';
    }
    static std::vector<std::string> known_names() {
        std::vector<std::string> names;
        for (const auto& form : fact_forms) names.emplace_back(form.name);
        return names;
    }

    std::string_view text_;
    std::size_t at_{0};
};

}  // namespace

Result<Predicate> Predicate::parse(std::string_view text) {
    // A chain of operators becomes a tree as deep as the chain is long.
    if (text.size() > text_size_max) {
        return fail(Errc::invalid_argument, "a condition of " + std::to_string(text.size()) +
                                                " characters: no more than " +
                                                std::to_string(text_size_max));
    }
    auto root = Parser{text}.parse();
    if (!root) return tl::unexpected{root.error()};
    return Predicate{*root};
}

void Predicate::each_fact(const Visit& visit) const { root_->each_fact(visit); }

std::set<std::string> Predicate::values_in(const Facts& facts) const {
    std::set<std::string> values;
    each_fact([&](const FactForm& form, std::string_view argument) {
        const std::int64_t value = facts.fact(form.name, argument);
        const std::string call = argument.empty() ? "" : "(" + std::string{argument} + ")";
        values.insert(std::string{form.name} + call + " = " +
                      (form.name == "time" ? duration_text(Duration{value - value % 1'000'000})
                                           : std::to_string(value)));
    });
    return values;
}

bool Predicate::holds(const Facts& facts) const { return root_->value(facts) != 0; }

}  // namespace drover::sim
