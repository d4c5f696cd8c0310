import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Writes and reads with the defaults of Java's client, which offers h2c. Arguments: URL, token. */
public class RestCalls {
  public static void main(String[] args) throws Exception {
    var client = HttpClient.newHttpClient();
    var body = HttpRequest.BodyPublishers.ofString("{\"partitionId\":\"java\",\"message\":\"tea\"}");
    var write = HttpRequest.newBuilder(URI.create(args[0] + "/api/write")).POST(body);
    var read = HttpRequest.newBuilder(URI.create(args[0] + "/api/read/java/1"));
    for (var request : new HttpRequest.Builder[] {write, write, read}) {
      request.setHeader("Authorization", "bearer " + args[1]);
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      System.out.println(response.statusCode() + " " + response.body().contains("\"tea\""));
    }
  }
}
