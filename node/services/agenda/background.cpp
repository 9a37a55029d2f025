#include "node/services/agenda/background.hpp"

#include <exception>
#include <new>
#include <optional>
#include <utility>

namespace lockstep::agenda {
namespace {

std::optional<ApiError> failure_of(const Background::Step& step) {
  try {
    step();
    return std::nullopt;
  } catch (const ApiError& trouble) {
    return trouble;
  } catch (const std::bad_alloc&) {
    return ApiError(503, "unavailable",
                    "the server lacks the memory for this request; ask for less");
  } catch (const std::exception& error) {
    return ApiError(500, "internal",
                    std::string("the server failed on this request (") + error.what() +
                        "); report it to an admin");
  }
}

}  // namespace

void Background::run(const std::string& account, Fail fail, Work work) {
  const auto queue = queues_.try_emplace(account).first;
  queue->second.push_back({std::move(fail), std::move(work)});
  if (queue->second.size() == 1) start(queue);
}

void Background::start(Queues::iterator queue) {
  net::asio::post(threads_, [this, queue, task = &queue->second.front()] {
    if (const auto failure = failure_of([task] { task->next = task->work(); }))
      task->next = [task, trouble = *failure] { task->fail(trouble); };
    net::asio::post(io_, [this, queue, task] {
      if (const auto trouble = failure_of(task->next)) task->fail(*trouble);
      queue->second.pop_front();
      if (queue->second.empty())
        queues_.erase(queue);
      else
        start(queue);
    });
  });
}

}  // namespace lockstep::agenda
