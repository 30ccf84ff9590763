// Uses a generated Go client, and prints what it saw: go run . HUB IDENTITY OBJECT
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"

	"generated/openapi"
)

type object = map[string]any

var (
	hub, identity, url = os.Args[1], os.Args[2], os.Args[3]

	keys  = map[string]openapi.APIKey{"claimedIdentity": {Key: identity}}
	ctx   = context.WithValue(context.Background(), openapi.ContextAPIKeys, keys)
	api   = newAPI()
	times = object{}
	seen  = object{"times": times}
)

func newAPI() *openapi.DefaultAPIService {
	configuration := openapi.NewConfiguration()
	configuration.Servers[0].URL = hub
	return openapi.NewAPIClient(configuration).DefaultAPI
}

func check(err error) {
	if failure, ok := err.(*openapi.GenericOpenAPIError); ok {
		panic(fmt.Sprintf("%v: %s", err, failure.Body()))
	} else if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func result[T any](value T, _ *http.Response, err error) T { return must(value, err) }

func reasonOf[T any](_ T, _ *http.Response, err error) string {
	return err.(*openapi.GenericOpenAPIError).Model().(openapi.Failure).Error.Reason
}

func edit() {
	access := openapi.PresetAsAccess(openapi.PRIVATE.Ptr())
	data := object{"title": "Plan", "steps": []any{}, "count": int64(1) << 32, "draft": true}
	create := api.CreateObject(ctx).CreateObjectRequest(openapi.CreateObjectRequest{Url: url, Data: data, Access: &access})
	seen["created"] = result(create.Execute()).Url
	seen["duplicate"] = reasonOf(create.Execute())
	must(api.WriteValue(ctx, url, "steps/-").Body("dig").Execute())
	must(api.PatchValue(ctx, url, "steps").PatchOperation([]openapi.PatchOperation{{Op: "add", Path: "/-", Value: "pour"}}).Execute())
	must(api.RemoveValue(ctx, url, "draft").Execute())
	operations := []openapi.EditOperation{{Op: "set", Pointer: "/title", Value: "Plan B"}, {Op: "increment", Pointer: "/count"}}
	seen["results"] = result(api.EditObject(ctx, url).EditObjectRequest(openapi.EditObjectRequest{Ops: operations}).Execute()).Results
	seen["data"] = result(api.ReadRoot(ctx, url).Execute())
}

func listObjects() {
	var listed []object
	for _, one := range result(api.ListObjects(ctx).Glob(url).Execute()).Objects {
		listed = append(listed, object{"url": one.Url, "owner": one.Owner, "access": one.Access.Preset})
		times["listed"] = one.CreatedMs
	}
	seen["listed"] = listed
	times["object"] = result(api.DescribeObject(ctx, url).Execute()).CreatedMs
}

// hexOf removes the temporary file in which the client has saved a download.
func hexOf(file *os.File) string {
	defer os.Remove(file.Name())
	return hex.EncodeToString(must(io.ReadAll(file)))
}

func transferFiles() {
	content := make([]byte, 256)
	for i := range content {
		content[i] = byte(i)
	}
	check(os.WriteFile("upload", content, 0o600))
	stored := result(api.UploadFile(ctx, url).Body(must(os.Open("upload"))).Execute())
	seen["upload"] = object{"size": stored.Size, "type": stored.Type}
	files := result(api.ListFiles(ctx, url).Execute()).Files
	seen["files"] = len(files)
	times["file"] = files[0].CreatedMs
	times["link"] = result(api.GetFileLink(ctx, url, stored.File).Execute()).ExpiresMs
	download := api.DownloadFile(ctx, url, stored.File)
	seen["download"] = hexOf(result(download.Execute()))
	seen["range"] = hexOf(result(download.Range_("bytes=253-").Execute()))
}

func copyAndWriteMarkdown() {
	duplicate := url + "-copy"
	update := result(api.ExportUpdate(ctx, url).Execute())
	defer os.Remove(update.Name())
	result(api.ImportUpdate(ctx, duplicate).Body(update).Execute())
	seen["copy"] = result(api.ReadRoot(ctx, duplicate).Execute())
	must(api.WriteRoot(ctx, duplicate).As("markdown").Root("default").Editor("tiptap").Body("# Café\n\n\"Plan\" B\n").Execute())
	// The client decodes only JSON. It returns an error for any other type, but keeps the body.
	_, response, _ := api.ReadRoot(ctx, duplicate).As("markdown").Execute()
	seen["markdown"] = string(must(io.ReadAll(response.Body)))
}

func useHistory() {
	first := result(api.ListVersions(ctx, url).Execute()).Versions[0]
	times["version"] = first.Time.UnixMilli()
	name := openapi.NameVersionRequest{Name: "draft"}
	seen["named"] = result(api.NameVersion(ctx, url, fmt.Sprint(first.Version)).NameVersionRequest(name).Execute()).Name
	seen["earlier"] = result(api.ReadValue(ctx, url, "title").At("draft").Execute())
	revert := openapi.RevertObjectRequest{At: openapi.Int64AsAt(&first.Version)}
	seen["reverted"] = result(api.RevertObject(ctx, url).RevertObjectRequest(revert).Execute()).Changed
}

func replaceRulesAndDelete() {
	rules := openapi.RuleSet{Rules: []object{{"effect": "allow", "actions": []string{"read", "delete"}, "who": "*"}}}
	must(api.ReplaceRules(ctx, url).Access(openapi.RuleSetAsAccess(&rules)).Execute())
	seen["rules"] = len(result(api.DescribeObject(ctx, url).Execute()).Access.RuleSet.Rules)
	request := openapi.CheckAccessRequest{Action: openapi.PtrString("read")}
	seen["allowed"] = result(api.CheckAccess(ctx, url).CheckAccessRequest(request).Execute()).Decisions[0].Allow
	must(api.DeleteObject(ctx, url).Execute())
	seen["deleted"] = reasonOf(api.ReadRoot(ctx, url).Execute())
}

func main() {
	var methods []string
	for i, service := 0, reflect.TypeOf(api); i < service.NumMethod(); i++ {
		methods = append(methods, service.Method(i).Name)
	}
	seen["methods"] = methods
	edit()
	listObjects()
	transferFiles()
	copyAndWriteMarkdown()
	useHistory()
	replaceRulesAndDelete()
	check(json.NewEncoder(os.Stdout).Encode(seen))
}
