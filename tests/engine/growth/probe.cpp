// Measures each request that it reads from its standard input, which is a socket. The instruction
// counter runs it under Callgrind.
#include <google/protobuf/util/delimited_message_util.h>
#include <unistd.h>

#include "tests/engine/growth/cost.hpp"
#include "tests/engine/growth/examples.hpp"

// Callgrind counts the calls of this function.
extern "C" [[gnu::noinline]] void counted_request(const drover::schema::Request* request,
                                                  drover::growth::Cost* cost) {
    *cost = drover::growth::cost_of(*request);
}

int main() {
    static_cast<void>(drover::growth::example_state());
    google::protobuf::io::FileInputStream input{STDIN_FILENO};
    for (drover::schema::Request request;
         google::protobuf::util::ParseDelimitedFromZeroCopyStream(&request, &input, nullptr);
         request.Clear()) {
        drover::growth::Cost cost;
        counted_request(&request, &cost);
        if (::write(STDIN_FILENO, &cost, sizeof cost) != sizeof cost) return 1;
    }
    return 0;
}
