// See list_answer.hpp. A long list does not show one moment: a change during its making may be in
// it or not. It carries the index of its first part, so a client that waits for the next change
// misses none.
#include "agent/api/http/list_answer.hpp"

#include <mutex>
#include <optional>
#include <utility>

#include "agent/api/http/list_cache.hpp"
#include "agent/crypto/digests.hpp"
#include "engine/state/query/query.hpp"

namespace drover::agent {
namespace {

// Rows that a server looks at before it answers the next question: about a millisecond of work.
constexpr int turn_size = 200;

class LongList : public std::enable_shared_from_this<LongList> {
public:
    LongList(ExchangePtr exchange, std::shared_ptr<schema::Request> request, ListItems items)
        : exchange_{std::move(exchange)},
          request_{std::move(request)},
          items_{std::move(items)},
          name_{KnownAnswers::name_of(exchange_->request())},
          known_{exchange_->known_answers().find(name_)},
          pretty_{exchange_->wants_pretty()} {}

    void start() {
        schema::Query& query = *request_->mutable_query();
        const std::string page = exchange_->text("per_page");
        if (page.empty() || page == "0") query.set_turn_size(turn_size);
        if (known_ && state::is_list(query)) query.set_known_index(known_->index);
        exchange_->query(request_,
                         [self = shared_from_this()](Exchange&, const schema::Response& response) {
                             self->begin(response);
                         });
    }

private:
    void begin(const schema::Response& response) {
        if (response.unchanged() && known_ && !response.filtered())
            return exchange_->answer(*known_, response);
        const bool goes_on = request_->query().turn_size() != 0 && !response.next_token().empty();
        if (!goes_on) return answer_whole(response);
        {
            const std::lock_guard lock{mutex_};
            body_ = exchange_->begin_answer(response);
            body_->on_writable([weak = weak_from_this()] {
                if (const auto self = weak.lock()) self->write();
            });
        }
        exchange_->responder().on_disconnect([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->end();
        });
        go_on(response);
    }

    void answer_whole(const schema::Response& response) {
        const bool by_index = state::is_list(request_->query());
        // What a caller may see changes without the list's index.
        const bool is_kept = (by_index || response.has_allocations()) && !response.filtered();
        // A job's allocations keep their index when an old one is collected or the job is replaced.
        const std::string digest =
            is_kept && !by_index ? login::sha256_of(response.allocations().SerializeAsString())
                                 : "";
        // One change wakes all watchers of a list, and the first of them prints it for the others.
        KnownAnswerPtr answer = is_kept ? exchange_->known_answers().find(name_) : nullptr;
        const bool is_current = answer && answer->index == response.index() &&
                                (by_index ? answer != known_ : answer->digest == digest);
        if (!is_current) {
            KnownAnswer printed = exchange_->prepared(items_(response), response);
            printed.digest = digest;
            answer = std::make_shared<const KnownAnswer>(std::move(printed));
            if (is_kept) exchange_->known_answers().keep(name_, answer);
        }
        exchange_->answer(*answer, response);
    }

    void go_on(const schema::Response& response) {
        // The brackets are taken off each part, and stand once around all of them.
        const std::string_view opening = pretty_ ? "[\n" : "[";
        const std::string_view closing = pretty_ ? "\n]\n" : "]";
        schema::JsonValue::Array items = items_(response);
        std::string text;
        if (!items.empty()) {
            const std::string list = schema::print_json(std::move(items), pretty_);
            text = any_ ? pretty_ ? ",\n" : "," : opening;
            text += std::string_view{list}.substr(opening.size(),
                                                  list.size() - opening.size() - closing.size());
            any_ = true;
        }
        next_token_ = response.next_token();
        if (next_token_.empty()) text += any_ ? closing : pretty_ ? "[]\n" : "[]";
        waiting_ = std::move(text);
        write();
    }

    // Called again when a slow reader has taken what it was sent.
    void write() {
        const auto self = shared_from_this();
        {
            const std::lock_guard lock{mutex_};
            if (!body_) return;
            kept_alive_ = self;  // while it waits for the reader nobody else knows of it
            const auto written = body_->write(waiting_);
            if (!written && written.error().code == Errc::overloaded) return;
            kept_alive_.reset();
            if (!written) return body_.reset();
            if (next_token_.empty()) return body_->finish();
        }
        ask_for_more();
    }

    void end() {
        const std::lock_guard lock{mutex_};
        kept_alive_.reset();
        body_.reset();
    }

    void ask_for_more() {
        auto request = std::make_shared<schema::Request>(*request_);
        request->set_request_id(exchange_->backend().mint().raw());
        schema::Query& query = *request->mutable_query();
        query.set_min_index(0);
        query.set_wait_ns(0);
        query.set_known_index(0);
        query.set_next_token(next_token_);
        exchange_->ask(std::move(request),
                       [self = shared_from_this()](Exchange&, const schema::Response& response) {
                           self->go_on(response);
                       });
    }

    const ExchangePtr exchange_;
    const std::shared_ptr<schema::Request> request_;  // nobody changes it once it is asked
    const ListItems items_;
    const std::string name_;
    const KnownAnswerPtr known_;
    const bool pretty_;
    std::mutex mutex_;
    std::optional<io::HttpBody> body_;  // gone without finish(), it cuts the connection
    std::shared_ptr<LongList> kept_alive_;
    std::string waiting_, next_token_;
    bool any_{false};
};

}  // namespace

void answer_list(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                 ListItems items) {
    std::make_shared<LongList>(exchange, std::move(request), std::move(items))->start();
}

}  // namespace drover::agent
